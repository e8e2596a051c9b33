// Tests as a user of 0.6.0 wrote them. Do not adapt them to a later release.
package program

import (
	"os/exec"
	"testing"
	"time"

	. "compat.example/compattest"
)

func TestCountOutlivesARestore(t *testing.T) {
	kafka := StartWith(t, Options{Topics: []Topic{{Name: "prices", Partitions: 1}}, Strict: true})
	empty := kafka.Snapshot()
	kafka.AddFault(Fault{API: "Produce", Delay: 50 * time.Millisecond, Times: 1})
	if err := exec.Command("sh", "application.sh", kafka.BootstrapServers, "keys").Run(); err != nil {
		t.Fatal(err)
	}
	records := kafka.ExpectCount("prices", 10)
	kafka.Restore(empty)
	kafka.ExpectCount("prices", 0)
	if records[9].Key != "9" {
		t.Fatal(records[9])
	}
}
