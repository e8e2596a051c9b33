// Tests as a user of 0.7.0 wrote them. Do not adapt them to a later release.
package program

import (
	"strings"
	"testing"

	. "compat.example/compattest"
)

func compareText(kafka *Kafka) error {
	kafka.Send("prices", Message{Value: `{"cents":5}`})
	kafka.ExpectNoRecord("prices", Match{Value: "{}"}, 0)
	return kafka.Close()
}

func TestResetGivesNoWarning(t *testing.T) {
	kafka := StartWith(t, Options{Topics: []Topic{{Name: "prices", Partitions: 1}}, WarningsAsErrors: true})
	kafka.Send("prices", Message{Value: "old"})
	kafka.Reset()
	kafka.ExpectCount("prices", 0)
}

func TestAdvisoryWarningFailsOnlyOnRequest(t *testing.T) {
	if err := compareText(StartWith(t, Options{Strict: true})); err != nil {
		t.Fatal(err)
	}
	err := compareText(StartWith(t, Options{WarningsAsErrors: true}))
	if err == nil || !strings.Contains(err.Error(), "compared as text") {
		t.Fatal(err)
	}
}
