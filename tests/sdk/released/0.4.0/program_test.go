// Tests as a user of 0.4.0 wrote them. Do not adapt them to a later release.
package program

import (
	"errors"
	"os/exec"
	"testing"
	"time"

	. "compat.example/compattest"
)

func check(t *testing.T, err error) {
	if err != nil {
		t.Fatal(err)
	}
}

func TestSeededKeyKeepsItsPartition(t *testing.T) {
	kafka := StartWith(t, Options{Seed: []string{"prices"}})
	seeded := kafka.ExpectRecord("prices", Match{Key: "a"})
	check(t, exec.Command("sh", "application.sh", kafka.BootstrapServers, "keys").Run())
	if sent := kafka.Send("prices", Message{Key: "a", Value: "new"}); sent.Partition != seeded.Partition {
		t.Fatal("the key moved to partition", sent.Partition)
	}
}

func TestAbsenceBeforeARetry(t *testing.T) {
	kafka := StartWith(t, Options{Topics: []Topic{{Name: "orders"}}})
	fault := kafka.AddFault(Fault{API: "Produce", Answer: "NOT_ENOUGH_REPLICAS", Times: 1})
	application := exec.Command("sh", "application.sh", kafka.BootstrapServers, "retry")
	check(t, application.Start())
	kafka.ExpectHits(fault, 1)
	kafka.ExpectNoRecord("orders", Match{}, 200*time.Millisecond)
	kafka.ExpectRecord("orders", Match{Value: "lamp"})
	check(t, application.Wait())
}

func TestPatternThatJSONShortens(t *testing.T) {
	kafka := StartWith(t, Options{Topics: []Topic{{Name: "orders"}}})
	order := map[string]any{"id": 1, "cause": errors.New("late")}
	kafka.ExpectNoRecord("orders", Match{Value: order}, 0)
	kafka.Send("orders", Message{Value: order})
	kafka.ExpectRecord("orders", Match{Value: order})
}
