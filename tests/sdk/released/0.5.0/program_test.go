// Tests as a user of 0.5.0 wrote them. Do not adapt them to a later release.
package program

import (
	"os/exec"
	"testing"

	. "compat.example/compattest"
)

const librdkafkaPartition = 3

func TestKeysPatternsAndReset(t *testing.T) {
	kafka := StartWith(t, Options{Topics: []Topic{{Name: "prices", Partitions: 6}}, Strict: true})
	if err := exec.Command("sh", "application.sh", kafka.BootstrapServers, "keys").Run(); err != nil {
		t.Fatal(err)
	}
	later := kafka.From(kafka.EndOffsets("prices"))
	kafka.Send("prices", Message{Key: "a", Value: 5, ValueFormat: "int"})
	kafka.Send("prices", Message{Key: "a"})
	later.InPartition(librdkafkaPartition).ExpectCountOnly("prices", 2)
	later.ExpectRecord("prices", Match{Value: []byte{0, 0, 0, 5}})
	later.ExpectRecord("prices", Match{Key: "a", Tombstone: true})
	later.ExpectNoRecord("prices", Match{Where: func(record Record) bool { return record.Key != "a" }}, 0)
	kafka.Reset()
	later.ExpectCount("prices", 0)
}
