package scenarios

import (
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"runtime/pprof"
	"strings"
	"testing"
	"time"

	. "compat.example/compattest"
)

var (
	shared *Kafka
	missed = Fault{API: "Produce", Drop: true}
)

// TestMain starts a cluster for the tests of this file if FEATURES is set, and checks that no goroutine outlives them.
func TestMain(m *testing.M) {
	if os.Getenv("FEATURES") == "" {
		os.Exit(m.Run())
	}
	var err error
	if shared, err = Open(Options{}); err != nil {
		log.Fatal(err)
	}
	m.Run()
	if err := shared.Close(); err != nil {
		log.Fatal(err)
	}
	for deadline := time.Now().Add(30 * time.Second); runtime.NumGoroutine() > 1; time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			_ = pprof.Lookup("goroutine").WriteTo(os.Stderr, 1)
			log.Fatal("a goroutine outlived the tests")
		}
	}
}

func useShared(t *testing.T) *Kafka {
	if shared == nil {
		t.Skip("FEATURES is not set")
	}
	return shared.Use(t)
}

type order struct {
	ID     int  `json:"id,omitempty"`
	Paid   bool `json:"paid,omitempty"`
	status string
}

func TestFeatureLossyPatternIsRefused(t *testing.T) {
	kafka := useShared(t)
	kafka.Send("orders", Message{Value: `{"id":1,"paid":true,"status":"failed","lines":[{"id":1,"status":"lost"}]}`})
	for cause, value := range map[string]any{
		"only unexported fields":                struct{ id int }{2},
		"Value.status was not compared":         &order{ID: 1, status: "sent"},
		"Value.id was not compared":             struct{ order }{},
		"Value.lines.0.status was not compared": map[string]any{"lines": []order{{ID: 1, status: "sent"}}},
		"Value.lines.0.id was not compared":     map[string]any{"lines": []struct{ id int }{{2}}},
		"regular expression":                    map[string]any{"status": regexp.MustCompile("sent")},
		"Match.Where":                           func() bool { return false },
	} {
		failsWith(t, cause, func(t testing.TB) { kafka.For(t).ExpectRecord("orders", Match{Value: value}) })
	}
}

type logRecorder struct {
	testing.TB
	text string
}

func (r *logRecorder) Log(arguments ...any) { r.text += fmt.Sprint(arguments...) }

func TestFeaturePartialStructWarnsOnlyIfTheRecordDiffers(t *testing.T) {
	logged := &logRecorder{TB: t}
	kafka := useShared(t).For(logged)
	kafka.Send("orders", Message{Value: `{"id":1,"paid":false}`})
	kafka.Send("orders", Message{Value: order{ID: 2, Paid: true}})
	kafka.ExpectRecord("orders", Match{Value: order{ID: 1}})
	equal(t, logged.text, "")
	kafka.ExpectRecord("orders", Match{Value: order{ID: 2}})
	equal(t, strings.Contains(logged.text, "Value.paid was not compared"), true)
}

func TestFeatureUnexportedFieldMayShareAnExportedName(t *testing.T) {
	kafka := Start(t)
	value := struct {
		Status string
		status int
	}{"paid", 2}
	kafka.Send("orders", Message{Value: value})
	equal(t, kafka.ExpectRecord("orders", Match{Value: value}).Value, `{"Status":"paid"}`)
}

func TestFeatureTypedNilIsAFinding(t *testing.T) {
	kafka := useShared(t)
	allowing := StartWith(t, Options{Allow: []string{"other-form"}})
	kafka.Send("users", Message{Key: "1", Value: "active"})
	allowing.Send("users", Message{Key: "1", Value: "active"})
	for _, match := range []Match{{Key: "1", Value: map[string]any(nil)}, {Value: []byte(nil)}} {
		failsWith(t, `the nil Value matched "active"`, func(t testing.TB) { kafka.For(t).ExpectRecord("users", match) })
		allowing.ExpectRecord("users", match)
	}
}

func TestFeatureErrorMatchesItsJSONForm(t *testing.T) {
	logged := &logRecorder{TB: t}
	kafka := useShared(t).For(logged)
	value := map[string]any{"id": 1, "cause": errors.New("late")}
	kafka.Send("orders", Message{Value: value})
	equal(t, kafka.ExpectRecord("orders", Match{Value: value}).Value, `{"cause":{},"id":1}`)
	equal(t, strings.Contains(logged.text, "Value.cause"), true)
}

func TestFeatureBytesFormatsAndTimes(t *testing.T) {
	type payload []byte
	kafka := useShared(t)
	at := time.UnixMilli(1769853600000)
	kafka.Send("values", Message{Key: "bytes", Value: payload{0, 255}})
	kafka.Send("values", Message{Key: "time", Value: map[string]any{"id": 1, "at": at.UnixMilli()}})
	kafka.Send("values", Message{Value: 7, ValueFormat: "int"})
	equal(t, kafka.ExpectRecord("values", Match{Value: payload{0, 255}}).ValueBytes, []byte{0, 255})
	equal(t, kafka.ExpectRecord("values", Match{Value: json.RawMessage(`{"id": 1}`)}).Key, "time")
	equal(t, kafka.ExpectRecord("values", Match{Value: map[string]any{"at": at}}).Key, "time")
	equal(t, kafka.ExpectRecord("values", Match{NoKey: true}).ValueBytes, []byte{0, 0, 0, 7})
	equal(t, kafka.ExpectRecord("values", Match{Where: func(record Record) bool { return record.Offset == 1 }}).Key, "time")
}

func TestFeatureSharedClusterIsReset(t *testing.T) {
	kafka := useShared(t)
	t.Run("first", func(t *testing.T) {
		view := kafka.Use(t, "countries")
		view.Send("orders", Message{Value: "old"})
		view.Send("countries", Message{Value: "NL"})
	})
	equal(t, len(kafka.Read("orders")), 0)
	equal(t, len(kafka.Read("countries")), 1)
	kafka.EmptyTopic("countries")
	equal(t, len(kafka.Read("countries")), 0)
	kafka.DeleteTopic("countries")
	equal(t, kafka.EndOffsets("countries"), []int64{})
}

// test_packages.py expects this warning in the output.
func TestFeatureMissingTopic(t *testing.T) {
	Start(t).ExpectCount("unused", 0)
}

func TestFeatureMissedFault(t *testing.T) {
	kafka := Start(t)
	kafka.AddFault(Fault{API: "Produce", Drop: true, Optional: true})
	kafka.Reset()
	kafka.AddFault(missed)
	failsWith(t, "never hit", func(t testing.TB) { kafka.For(t).CheckWarnings() })
	kafka.AddFault(missed)
	equal(t, strings.Contains(fmt.Sprint(kafka.Close()), "never hit"), true)
}

func TestFeatureWarningsAsErrors(t *testing.T) {
	compareText := func(options Options) error {
		kafka := StartWith(t, options)
		kafka.Send("orders", Message{Value: `{"id":1}`})
		kafka.ExpectNoRecord("orders", Match{Value: "{}"}, 0)
		return kafka.Close()
	}
	equal(t, compareText(Options{}) == nil, true)
	equal(t, strings.Contains(fmt.Sprint(compareText(Options{WarningsAsErrors: true})), "compared as text"), true)
}

func TestFeatureStringKeepsItsBytes(t *testing.T) {
	kafka := Start(t)
	kafka.Send("orders", Message{Value: "caf\xe9"})
	record := kafka.Read("orders")[0]
	equal(t, string(record.ValueBytes), "caf\xe9")
	equal(t, record.Value, "caf\xe9")
}

func TestFeatureSkippedTestNeedNotUseItsFault(t *testing.T) {
	equal(t, t.Run("skipped", func(t *testing.T) {
		Start(t).AddFault(missed)
		t.Skip("the database is missing")
	}), true)
}

// This ends the shared server, so test_packages.py runs it alone.
func TestServerStartsAgain(t *testing.T) {
	if os.Getenv("KILL_SERVER") == "" {
		t.Skip("KILL_SERVER is not set")
	}
	equal(t, Start(t).Close(), nil)
	const killServer = `for status in $(grep -ls "^PPid:.$PPID$" /proc/[0-9]*/status); do
		id=$(echo $status | cut -d/ -f3)
		[ $id = $$ ] && continue
		kill -9 $id
		until grep -q zombie $status && grep -q "^Threads:.1$" $status; do sleep 0.05; done
	done`
	equal(t, exec.Command("sh", "-c", killServer).Run(), nil)
	equal(t, len(Start(t).Brokers()), 1)
}

func TestFeatureListener(t *testing.T) {
	kafka := useShared(t)
	equal(t, kafka.Listener("plaintext").Advertised, kafka.BootstrapServers)
	failsWith(t, "no listener DOCKER", func(t testing.TB) { kafka.For(t).Listener("DOCKER") })
}

func TestFeatureAttachingNeedsCompatRunAndNoOptions(t *testing.T) {
	failsWith(t, "compat run -- COMMAND", func(t testing.TB) { StartWith(t, Options{Attach: true}) })
	failsWith(t, "only Allow", func(t testing.TB) { StartWith(t, Options{Attach: true, Brokers: 3}) })
}
