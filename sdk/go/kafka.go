// Package compattest gives a test its own Kafka cluster, with faults, a movable clock and assertions that wait.
//
// It runs the program compat from the PATH, or the one in COMPAT_BINARY.
package compattest

import (
	"net/http"
	"path/filepath"
	"strings"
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

	t      testing.TB
	server *server
	path   string
	within time.Duration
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
}

// Start starts one broker. It ends with the test, and a failed test logs what it saw.
func Start(t testing.TB) *Kafka {
	t.Helper()
	return StartWith(t, Options{})
}

// StartWith is like Start, for a cluster with options.
func StartWith(t testing.TB, options Options) *Kafka {
	t.Helper()
	k := &Kafka{t: t, within: 30 * time.Second}
	var err error
	k.server, err = sharedServer()
	k.check(err)
	var seed []string
	for _, path := range options.Seed {
		seed = append(seed, k.absolute(path))
	}
	options.Seed = seed

	var cluster struct{ ID, BootstrapServers, SchemaRegistryURL, ConsoleURL string }
	k.check(k.server.request(http.MethodPost, "/clusters", 0, options, &cluster))
	k.path = "/clusters/" + cluster.ID
	k.BootstrapServers = cluster.BootstrapServers
	k.Addresses = strings.Split(cluster.BootstrapServers, ",")
	k.SchemaRegistryURL = cluster.SchemaRegistryURL
	k.ConsoleURL = cluster.ConsoleURL
	t.Cleanup(func() {
		t.Helper()
		if t.Failed() {
			t.Log(k.Report())
		}
		if err := k.server.request(http.MethodDelete, k.path, 0, nil, nil); err != nil {
			t.Error(err)
		}
	})
	return k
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

// CreateTopic creates a topic.
func (k *Kafka) CreateTopic(topic Topic) {
	k.t.Helper()
	k.call("create-topic", topic)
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
	return k.call("read", object{"topic": topic}).Records
}

// RegisterSchema returns the schema's id.
func (k *Kafka) RegisterSchema(schema Schema) int {
	k.t.Helper()
	return k.call("register-schema", schema).ID
}

// ExpectRecord waits until an old or new record matches.
func (k *Kafka) ExpectRecord(topic string, match Match) Record {
	k.t.Helper()
	var record Record
	k.check(k.post("expect-record", k.waiting(match.encode(topic)), &record))
	return record
}

// ExpectNoRecord waits for the duration, and fails if a record matches.
func (k *Kafka) ExpectNoRecord(topic string, match Match, duration time.Duration) {
	k.t.Helper()
	view := k.Within(duration)
	view.call("expect-no-record", view.waiting(match.encode(topic)))
}

// ExpectCount waits until the topic has that many records. More are a failure, but 0 waits until it is empty.
func (k *Kafka) ExpectCount(topic string, count int) []Record {
	k.t.Helper()
	return k.call("expect-count", k.waiting(object{"topic": topic, "count": count})).Records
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

// ExpectBalanced waits until the group has that many members, and they have all partitions.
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

// RepairDisk ends a disk fault.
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
