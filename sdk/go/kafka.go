// Package compattest gives a test its own Kafka cluster, with faults, a movable clock and assertions that wait.
//
// It runs the program compat from the PATH, or the one in COMPAT_BINARY.
package compattest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

// Kafka is a cluster with a schema registry, and with its data in memory.
// Its methods report failures with Fatal, so call them from the test's goroutine.
type Kafka struct {
	BootstrapServers string
	// Addresses has the bootstrap servers as a list.
	Addresses         []string
	SchemaRegistryURL string
	ConsoleURL        string

	t          reporter
	server     *server
	path       string
	within     time.Duration
	from       []int64
	partition  *int
	failsOnAny bool
	isAttached bool
	isClosed   *atomic.Bool
}

// response has the members of all operations' responses.
type response struct {
	Records          []Record
	Requests         []Request
	ID, Broker, Hits int
	Fault            FaultID
	Snapshot         SnapshotID
	Now              int64
	Offset           *int64
	Offsets          []int64
}

// Within returns a view of the cluster whose expectations wait for this time instead of 30 seconds.
func (k *Kafka) Within(limit time.Duration) *Kafka {
	view := *k
	view.within = limit
	return &view
}

// For returns a view of the cluster that reports its failures to a subtest.
func (k *Kafka) For(t testing.TB) *Kafka {
	view := *k
	view.t = t
	return &view
}

// From returns a view whose reads and record expectations ignore the records before this result of EndOffsets.
func (k *Kafka) From(offsets []int64) *Kafka {
	view := *k
	view.from = offsets
	return &view
}

// InPartition returns a view whose reads and record expectations see only this partition.
func (k *Kafka) InPartition(partition int) *Kafka {
	view := *k
	view.partition = &partition
	return &view
}

// Listener returns the addresses of a listener. BootstrapServers belongs to the first.
func (k *Kafka) Listener(name string) Listener {
	k.t.Helper()
	var cluster struct{ Listeners []Listener }
	k.check(k.server.request(http.MethodGet, k.path, 0, nil, &cluster))
	for _, listener := range cluster.Listeners {
		if strings.EqualFold(listener.Name, name) {
			return listener
		}
	}
	k.t.Fatal(fmt.Sprintf("there is no listener %s, only %v", name, cluster.Listeners))
	return Listener{}
}

// CreateTopic creates a topic.
func (k *Kafka) CreateTopic(topic Topic) {
	k.t.Helper()
	k.call("create-topic", topic)
}

// DeleteTopic deletes a topic.
func (k *Kafka) DeleteTopic(topic string) {
	k.t.Helper()
	k.call("delete-topic", object{"topic": topic})
}

// EmptyTopic deletes all records. Offsets do not restart at 0.
func (k *Kafka) EmptyTopic(topic string) {
	k.t.Helper()
	k.call("empty-topic", object{"topic": topic})
}

// EndOffsets returns the end of each partition, for From.
func (k *Kafka) EndOffsets(topic string) []int64 {
	k.t.Helper()
	return k.call("end-offsets", object{"topic": topic}).Offsets
}

// Compact compacts a topic now.
func (k *Kafka) Compact(topic string) {
	k.t.Helper()
	k.call("compact", object{"topic": topic})
}

// Send writes a record, and creates a missing topic.
func (k *Kafka) Send(topic string, message Message) Position {
	k.t.Helper()
	var position Position
	k.check(k.post("send", message.encode(topic), &position))
	return position
}

// Read returns all committed records.
func (k *Kafka) Read(topic string) []Record {
	k.t.Helper()
	return k.call("read", k.inRange(object{"topic": topic})).Records
}

// RegisterSchema returns the schema's id.
func (k *Kafka) RegisterSchema(schema Schema) int {
	k.t.Helper()
	return k.call("register-schema", schema).ID
}

// ExpectRecord waits until an old or new record matches. A nil Value matches any value; Match.Tombstone requires a tombstone.
func (k *Kafka) ExpectRecord(topic string, match Match) Record {
	k.t.Helper()
	record, inspected := k.search("expect-record", topic, match)
	warnings, problems := inspected.verify(record)
	// A struct with some empty fields is Go's usual partial pattern, so these are no findings.
	k.check(k.warn(warnings))
	if isTypedNil(match.Key) && record.KeyBytes != nil {
		problems = append(problems, fmt.Sprintf("the nil Key matched %q; omit it, or use NoKey", record.Key))
	}
	if isTypedNil(match.Value) && record.ValueBytes != nil {
		problems = append(problems, fmt.Sprintf("the nil Value matched %.100q; omit it, or use Tombstone", record.Value))
	}
	k.reportPattern(problems)
	return record
}

// ExpectNoRecord waits for the duration, and fails if a record matches.
func (k *Kafka) ExpectNoRecord(topic string, match Match, duration time.Duration) {
	k.t.Helper()
	k.Within(duration).search("expect-no-record", topic, match)
}

// ExpectCount waits until the topic has that many records. More are a failure, but 0 waits until it is empty.
func (k *Kafka) ExpectCount(topic string, count int) []Record {
	k.t.Helper()
	return k.call("expect-count", k.waiting(k.inRange(object{"topic": topic, "count": count}))).Records
}

// ExpectCountOnly is like ExpectCount, but needs no memory for the records of a large topic.
func (k *Kafka) ExpectCountOnly(topic string, count int) {
	k.t.Helper()
	k.check(k.post("expect-count", k.waiting(k.inRange(object{"topic": topic, "count": count, "lazy": true})), nil))
}

// ExpectCommit waits until the group has committed at least that offset.
func (k *Kafka) ExpectCommit(group, topic string, partition int, offset int64) {
	k.t.Helper()
	k.call("expect-commit", k.waiting(object{"group": group, "topic": topic, "partition": partition, "offset": offset}))
}

// ExpectCaughtUp waits until the group has committed all current records.
func (k *Kafka) ExpectCaughtUp(group, topic string) {
	k.t.Helper()
	k.call("expect-caught-up", k.waiting(object{"group": group, "topic": topic}))
}

// ExpectMembers waits until the group has that many members.
func (k *Kafka) ExpectMembers(group string, count int) {
	k.t.Helper()
	k.call("expect-members", k.waiting(object{"group": group, "count": count}))
}

// ExpectBalanced waits until the group has that many members, and they will get the next record of each partition.
func (k *Kafka) ExpectBalanced(group string, count int) {
	k.t.Helper()
	k.call("expect-balanced", k.waiting(object{"group": group, "count": count}))
}

// ExpectHits waits until the fault has hit that many requests, and returns its hits.
func (k *Kafka) ExpectHits(fault FaultID, count int) int {
	k.t.Helper()
	return k.call("expect-hits", k.waiting(object{"fault": fault, "count": count})).Hits
}

// Brokers returns the brokers' current state.
func (k *Kafka) Brokers() []Broker {
	k.t.Helper()
	var cluster struct{ Brokers []Broker }
	k.check(k.server.request(http.MethodGet, k.path, 0, nil, &cluster))
	return cluster.Brokers
}

// Start starts stopped brokers concurrently, because each waits for a majority of the controllers.
func (k *Kafka) Start(brokers ...int) {
	k.t.Helper()
	results := make(chan error, len(brokers))
	for _, broker := range brokers {
		body := object{"broker": broker}
		go func() { results <- k.post("start", body, nil) }()
	}
	for range brokers {
		k.check(<-results)
	}
}

// Stop shuts a broker down cleanly. It keeps its port and data.
func (k *Kafka) Stop(broker int) {
	k.t.Helper()
	k.call("stop", object{"broker": broker})
}

// Restart stops and starts a broker.
func (k *Kafka) Restart(broker int) {
	k.t.Helper()
	k.call("restart", object{"broker": broker})
}

// Kill ends a broker without a shutdown, like kill -9.
func (k *Kafka) Kill(broker int) {
	k.t.Helper()
	k.call("kill", object{"broker": broker})
}

// Pause freezes a broker, like SIGSTOP.
func (k *Kafka) Pause(broker int) {
	k.t.Helper()
	k.call("pause", object{"broker": broker})
}

// Resume continues a paused broker.
func (k *Kafka) Resume(broker int) {
	k.t.Helper()
	k.call("resume", object{"broker": broker})
}

// FillDisk simulates a full disk.
func (k *Kafka) FillDisk(broker int) {
	k.t.Helper()
	k.call("fill-disk", object{"broker": broker})
}

// BreakDisk simulates a failed disk.
func (k *Kafka) BreakDisk(broker int) {
	k.t.Helper()
	k.call("break-disk", object{"broker": broker})
}

// RepairDisk ends a disk fault. After BreakDisk, the broker also needs Restart.
func (k *Kafka) RepairDisk(broker int) {
	k.t.Helper()
	k.call("repair-disk", object{"broker": broker})
}

// Rejoin ends a broker's isolation.
func (k *Kafka) Rejoin(broker int) {
	k.t.Helper()
	k.call("rejoin", object{"broker": broker})
}

// Isolate disconnects a broker from the other brokers.
func (k *Kafka) Isolate(broker int) {
	k.t.Helper()
	k.call("isolate", object{"broker": broker})
}

// IsolateFromAll disconnects a broker from the other brokers and from clients.
func (k *Kafka) IsolateFromAll(broker int) {
	k.t.Helper()
	k.call("isolate", object{"broker": broker, "fromClients": true})
}

// MoveLeader makes a broker the partition's leader.
func (k *Kafka) MoveLeader(topic string, partition, broker int) {
	k.t.Helper()
	k.call("move-leader", object{"topic": topic, "partition": partition, "broker": broker})
}

// Leader returns the id of the partition's leader.
func (k *Kafka) Leader(topic string, partition int) int {
	k.t.Helper()
	return k.call("leader", object{"topic": topic, "partition": partition}).Broker
}

// Coordinator returns the id of the group's coordinator.
func (k *Kafka) Coordinator(group string) int {
	k.t.Helper()
	return k.call("coordinator", object{"group": group}).Broker
}

// Controller returns the id of the active controller.
func (k *Kafka) Controller() int {
	k.t.Helper()
	return k.call("controller", nil).Broker
}

// ForContainers opens the cluster to this machine's containers, and returns the addresses for them.
func (k *Kafka) ForContainers() ContainerAddresses {
	k.t.Helper()
	var addresses ContainerAddresses
	k.check(k.post("for-containers", nil, &addresses))
	return addresses
}

// AddFault activates a fault.
func (k *Kafka) AddFault(fault Fault) FaultID {
	k.t.Helper()
	body := struct {
		Fault
		DelayMs int64 `json:"delayMs,omitempty"`
	}{fault, fault.Delay.Milliseconds()}
	return k.call("add-fault", body).Fault
}

// RemoveFault ends a fault, and releases the requests that it holds.
func (k *Kafka) RemoveFault(fault FaultID) {
	k.t.Helper()
	k.call("remove-fault", object{"fault": fault})
}

// ClearFaults removes all faults.
func (k *Kafka) ClearFaults() {
	k.t.Helper()
	k.call("clear-faults", nil)
}

// AdvanceClock moves the brokers' clock forward, and returns its new time.
func (k *Kafka) AdvanceClock(duration time.Duration) time.Time {
	k.t.Helper()
	return time.UnixMilli(k.call("advance-clock", object{"ms": duration.Milliseconds()}).Now)
}

// Snapshot keeps the current data for Restore.
func (k *Kafka) Snapshot() SnapshotID {
	k.t.Helper()
	return k.call("snapshot", nil).Snapshot
}

// Restore restarts the brokers with the data of a snapshot.
func (k *Kafka) Restore(snapshot SnapshotID) {
	k.t.Helper()
	k.call("restore", object{"snapshot": snapshot})
}

// Save writes a state file, such as failure.tar.zst.
func (k *Kafka) Save(path string) {
	k.t.Helper()
	k.call("save", object{"path": k.absolute(path)})
}

// RestoreFile restarts the brokers with the data of a state file.
func (k *Kafka) RestoreFile(path string) {
	k.t.Helper()
	k.call("restore", object{"path": k.absolute(path)})
}

// Committed returns the group's offset, and whether it has one.
func (k *Kafka) Committed(group, topic string, partition int) (int64, bool) {
	k.t.Helper()
	offset := k.call("committed", object{"group": group, "topic": topic, "partition": partition}).Offset
	if offset == nil {
		return 0, false
	}
	return *offset, true
}

// Traffic returns the clients' last 10,000 requests.
func (k *Kafka) Traffic() []Request {
	k.t.Helper()
	return k.call("traffic", nil).Requests
}

// Report describes what the brokers saw. It never fails the test.
func (k *Kafka) Report() string {
	var report struct{ Text string }
	if err := k.post("report", nil, &report); err != nil {
		return "No report: " + err.Error()
	}
	return report.Text
}

func (k *Kafka) post(operation string, body, result any) error {
	return k.server.request(http.MethodPost, k.path+"/"+operation, k.within, body, result)
}

func (k *Kafka) call(operation string, body any) response {
	k.t.Helper()
	var result response
	k.check(k.post(operation, body, &result))
	return result
}

// search runs an expectation, and applies Match.Where to the candidates that the server sends.
func (k *Kafka) search(operation, topic string, match Match) (Record, *pattern) {
	k.t.Helper()
	inspected, err := inspectMatch(match)
	k.check(err)
	body := k.waiting(k.inRange(match.encode(topic))).withNonZero(object{"instants": inspected.hasTime})
	if match.Where != nil {
		body["where"] = "Match.Where"
	}
	for {
		var raw json.RawMessage
		var reply struct {
			Scan       *int
			Candidates []Record
		}
		k.check(k.post(operation, body, &raw))
		k.check(json.Unmarshal(raw, &reply))
		if reply.Scan == nil {
			var record Record
			k.check(json.Unmarshal(raw, &record))
			return record, inspected
		}
		operation, body = "continue-scan", object{"scan": reply.Scan}
		for index, candidate := range reply.Candidates {
			if match.Where(candidate) {
				body["match"] = index
				break
			}
		}
	}
}

func (k *Kafka) inRange(body object) object {
	return body.withNonZero(object{"from": k.from, "partition": k.partition})
}

func (k *Kafka) waiting(body object) object {
	body["withinMs"] = k.within.Milliseconds()
	return body
}

// absolute is needed because a test may change its directory after the server has started.
func (k *Kafka) absolute(path string) string {
	k.t.Helper()
	path, err := filepath.Abs(path)
	k.check(err)
	return path
}

func (k *Kafka) check(err error) {
	k.t.Helper()
	if err != nil {
		k.t.Fatal(err)
	}
}
