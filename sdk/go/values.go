package compattest

import (
	"encoding/json"
	"reflect"
	"sort"
	"strings"
	"time"
	"unicode/utf8"
)

// Options describe a cluster. The zero value is one broker on a free port.
type Options struct {
	Brokers  int            `json:"brokers,omitempty"`
	Topics   []Topic        `json:"topics,omitempty"`
	Settings map[string]any `json:"settings,omitempty"`
	// Seed names files or folders with seed data or a saved state.
	Seed  []string `json:"from,omitempty"`
	Racks []string `json:"racks,omitempty"`
	// Release limits clients to the requests of a Kafka release, such as "3.7".
	Release string `json:"release,omitempty"`
	// Port is the first broker's port.
	Port int `json:"port,omitempty"`
	// Attach uses the cluster of `compat run` instead of a new one. Only Allow and WarningsAsErrors can accompany it.
	Attach bool `json:"-"`
	// WarningsAsErrors turns all warnings into failures, including those of later releases.
	WarningsAsErrors bool `json:"warningsAsErrors,omitempty"`
	// Allow names the findings that do not fail the test, such as "unread-input". Each failure names its finding.
	Allow []string `json:"allow,omitempty"`
}

// Topic has one partition and up to three replicas by default.
type Topic struct {
	Name       string         `json:"topic"`
	Partitions int            `json:"partitions,omitempty"`
	Replicas   int            `json:"replicas,omitempty"`
	Settings   map[string]any `json:"settings,omitempty"`
}

// Message is a record to send. A key, value or header is a string, a []byte, or a value that is written as JSON.
type Message struct {
	Key, Value any
	Headers    map[string]any
	// Partition is chosen by the key if it is nil.
	Partition *int
	Timestamp time.Time
	// A subject serializes the key or value with its latest schema.
	KeySubject, ValueSubject string
	// A message selects a type of a Protobuf schema.
	KeyMessage, ValueMessage string
	// A format, such as "int" or "long", stands for the bytes of that Java serializer.
	KeyFormat, ValueFormat string
}

// Match selects records. A nil field matches everything, and a map or struct matches JSON that has at least its members.
//
// JSON lacks a struct's unexported fields and its empty omitempty fields. ExpectRecord fails or warns if the record differs in one.
type Match struct {
	Key, Value any
	Headers    map[string]any
	// Where must also accept the record.
	Where func(Record) bool
	// Tombstone requires a null value, and NoKey a null key.
	Tombstone, NoKey bool
	// A format, such as "int" or "long", stands for the bytes of that Java serializer.
	KeyFormat, ValueFormat string
}

// Listener has the addresses of one listener. A client behind a proxy needs the Advertised ones.
type Listener struct {
	Name, Protocol, BootstrapServers, Advertised string
}

// ContainerAddresses has the addresses of a cluster for a client in a container.
type ContainerAddresses struct {
	BootstrapServers, SchemaRegistryURL string
}

// Position is the place of a record in its topic.
type Position struct {
	Partition int
	Offset    int64
}

// Record is a stored record. Key and Value are UTF-8 text, or decoded JSON text for data in the schema registry's format.
type Record struct {
	Position
	Topic      string
	Timestamp  int64 // milliseconds since 1970
	Key, Value string
	KeyBytes   []byte `json:"keyBase64"`
	ValueBytes []byte `json:"valueBase64"` // nil for a tombstone
	Headers    []Header
}

// UnmarshalJSON gives Key, Value and the headers their stored bytes where JSON has replaced those that are not UTF-8.
func (r *Record) UnmarshalJSON(data []byte) error {
	type plain Record
	if err := json.Unmarshal(data, (*plain)(r)); err != nil {
		return err
	}
	r.Key, r.Value = withBytes(r.Key, r.KeyBytes), withBytes(r.Value, r.ValueBytes)
	for i, header := range r.Headers {
		r.Headers[i].Value = withBytes(header.Value, header.ValueBytes)
	}
	return nil
}

// withBytes keeps a text that a format or schema has decoded.
func withBytes(text string, stored []byte) string {
	if !utf8.Valid(stored) && strings.ReplaceAll(text, "\uFFFD", "") == strings.ReplaceAll(strings.ToValidUTF8(string(stored), ""), "\uFFFD", "") {
		return string(stored)
	}
	return text
}

// Header is a header of a stored record.
type Header struct {
	Key, Value string
	ValueBytes []byte `json:"valueBase64"`
}

// Schema is a schema to register. Its Type is "AVRO" (the default), "JSON" or "PROTOBUF".
type Schema struct {
	Subject    string      `json:"subject"`
	Text       string      `json:"schema"`
	Type       string      `json:"type,omitempty"`
	References []Reference `json:"references,omitempty"`
}

// Reference names a schema that another schema imports.
type Reference struct {
	Name    string `json:"name"`
	Subject string `json:"subject"`
	Version int    `json:"version"`
}

// Broker is the state of one broker.
type Broker struct {
	ID                        int
	Address                   string
	Running, Paused, Isolated bool
}

// Fault disturbs the clients' requests. Set exactly one action, from Answer to Hold.
type Fault struct {
	// Answer is Kafka's name of an error, or an HTTP status for the schema registry.
	Answer     any           `json:"answer,omitempty"`
	Delay      time.Duration `json:"-"`
	CutAnswer  int           `json:"cutAnswer,omitempty"`
	Drop       bool          `json:"drop,omitempty"`
	Close      bool          `json:"close,omitempty"`
	LoseAnswer bool          `json:"loseAnswer,omitempty"`
	Hold       bool          `json:"hold,omitempty"`

	// API is a request's name, such as "Produce", or "SchemaRegistry".
	API        string `json:"api,omitempty"`
	Topic      string `json:"topic,omitempty"`
	Partitions []int  `json:"partitions,omitempty"`
	Client     string `json:"client,omitempty"`
	Broker     int    `json:"broker,omitempty"`
	Subject    string `json:"subject,omitempty"`

	After       int     `json:"after,omitempty"`
	Times       int     `json:"times,omitempty"`
	Probability float64 `json:"probability,omitempty"`
	Seed        int     `json:"seed,omitempty"`
	// Optional accepts that the fault never hits.
	Optional bool `json:"optional,omitempty"`
}

// FaultID identifies an added fault.
type FaultID int

// SnapshotID identifies a snapshot.
type SnapshotID int

// Request is a request of a Kafka client.
type Request struct {
	API       string
	Version   int
	Client    string
	Broker    int
	Topics    []string
	Group     string
	Errors    []string
	Answered  bool
	Fault     string
	Timestamp int64 // milliseconds since 1970
}

type object map[string]any

func (m Match) encode(topic string) object {
	names := make([]string, 0, len(m.Headers))
	for name := range m.Headers {
		names = append(names, name)
	}
	sort.Strings(names)
	headers := make([][]any, len(names))
	for i, name := range names {
		headers[i] = []any{name, encodeData(m.Headers[name])}
	}
	body := object{"topic": topic, "key": encodeData(m.Key), "value": encodeData(m.Value), "headers": headers}
	return body.withNonZero(object{"tombstone": m.Tombstone, "noKey": m.NoKey, "keyFormat": m.KeyFormat, "valueFormat": m.ValueFormat})
}

func (m Message) encode(topic string) object {
	body := Match{Key: m.Key, Value: m.Value, Headers: m.Headers, KeyFormat: m.KeyFormat, ValueFormat: m.ValueFormat}.encode(topic)
	body["partition"] = m.Partition
	if !m.Timestamp.IsZero() {
		body["timestamp"] = m.Timestamp.UnixMilli()
	}
	schemas := object{"keySubject": m.KeySubject, "valueSubject": m.ValueSubject, "keyMessage": m.KeyMessage, "valueMessage": m.ValueMessage}
	return body.withNonZero(schemas)
}

func (o object) withNonZero(members object) object {
	for name, value := range members {
		if !reflect.ValueOf(value).IsZero() {
			o[name] = value
		}
	}
	return o
}

func encodeData(data any) any {
	value := reflect.Indirect(reflect.ValueOf(data))
	if isBytes(value) && !value.IsNil() {
		return object{"base64": value.Bytes()}
	}
	// A Go string can hold any bytes, and encoding/json would replace those that are not UTF-8.
	if value.Kind() == reflect.String && !marshalsItself(value) && !utf8.ValidString(value.String()) {
		return object{"base64": []byte(value.String())}
	}
	return data
}
