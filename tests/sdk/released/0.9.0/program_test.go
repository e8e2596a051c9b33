// Tests as a user of 0.9.0 wrote them. Do not adapt them to a later release.
package program

import (
	"testing"

	. "compat.example/compattest"
)

func TestStrictAbsenceByKeyPassesBesideReplacedTextWithoutAKey(t *testing.T) {
	kafka := StartWith(t, Options{Strict: true})
	kafka.Send("alerts", Message{Value: "caf\uFFFD"})
	kafka.ExpectNoRecord("alerts", Match{Key: "7"}, 0)
}
