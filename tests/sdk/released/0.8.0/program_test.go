// Tests as a user of 0.8.0 wrote them. Do not adapt them to a later release.
package program

import (
	"testing"

	. "compat.example/compattest"
)

func TestStrictAbsencePassesBesideAnotherTypeAndAnUnreadInput(t *testing.T) {
	kafka := StartWith(t, Options{Strict: true})
	kafka.Send("alerts", Message{Value: `{"orderId":"7"}`})
	kafka.Send("orders", Message{Value: "unread"})
	kafka.ExpectNoRecord("alerts", Match{Value: map[string]any{"orderId": 7}}, 0)
}
