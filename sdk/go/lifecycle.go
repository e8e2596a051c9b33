package compattest

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

// reporter is the part of testing.TB that operations need.
type reporter interface {
	Helper()
	Fatal(...any)
	Log(...any)
}

// outsideTest reports for a cluster of TestMain.
type outsideTest struct{}

func (outsideTest) Helper()                {}
func (outsideTest) Fatal(arguments ...any) { panic(fmt.Sprint(arguments...)) }
func (outsideTest) Log(arguments ...any)   { fmt.Fprintln(os.Stderr, arguments...) }

type clusterInfo struct {
	ID, BootstrapServers, SchemaRegistryURL, ConsoleURL string
}

// Start starts one broker. It ends with the test, and a failed test logs what it saw.
func Start(t testing.TB) *Kafka {
	t.Helper()
	return StartWith(t, Options{})
}

// StartWith is like Start, for a cluster with options.
func StartWith(t testing.TB, options Options) *Kafka {
	t.Helper()
	k, err := Open(options)
	if err != nil {
		t.Fatal(err)
	}
	k.t = t
	k.afterTest(t, k.Close)
	return k
}

// Open starts a cluster outside a test, as in TestMain. Tests get it with Use or For, and Close ends it.
// Its own methods panic if they fail.
func Open(options Options) (*Kafka, error) {
	connect := create
	if options.Attach {
		connect = attach
	}
	var cluster clusterInfo
	api, err := connect(options, &cluster)
	if err != nil {
		return nil, err
	}
	return &Kafka{
		BootstrapServers:  cluster.BootstrapServers,
		Addresses:         strings.Split(cluster.BootstrapServers, ","),
		SchemaRegistryURL: cluster.SchemaRegistryURL,
		ConsoleURL:        cluster.ConsoleURL,
		t:                 outsideTest{},
		server:            api,
		path:              "/clusters/" + cluster.ID,
		within:            30 * time.Second,
		failsOnAny:        options.WarningsAsErrors,
		isAttached:        options.Attach,
		isClosed:          new(atomic.Bool),
	}, nil
}

func create(options Options, cluster *clusterInfo) (*server, error) {
	var seed []string
	for _, path := range options.Seed {
		absolute, err := filepath.Abs(path)
		if err != nil {
			return nil, err
		}
		seed = append(seed, absolute)
	}
	options.Seed = seed
	api, err := sharedServer()
	if err != nil {
		return nil, err
	}
	return api, api.request(http.MethodPost, "/clusters", 0, options, cluster)
}

func attach(options Options, cluster *clusterInfo) (*server, error) {
	if !reflect.DeepEqual(options, Options{Attach: true, Allow: options.Allow, WarningsAsErrors: options.WarningsAsErrors}) {
		return nil, errors.New("an attached cluster takes only Allow and WarningsAsErrors; give other options to compat run")
	}
	url, token, id := os.Getenv("COMPAT_CONTROL_URL"), os.Getenv("COMPAT_CONTROL_TOKEN"), os.Getenv("COMPAT_CLUSTER")
	if url == "" || token == "" || id == "" {
		return nil, errors.New("there is no cluster to attach to; start the tests with: compat run -- COMMAND")
	}
	api := &server{greeting: greeting{URL: url, Token: token}, allowed: strings.Join(options.Allow, ",")}
	return api, api.request(http.MethodGet, "/clusters/"+id, 0, nil, cluster)
}

// Close logs the warnings and discards the cluster. An attached cluster keeps running.
func (k *Kafka) Close() error {
	k.t.Helper()
	if k.isClosed.Swap(true) {
		return nil
	}
	if k.isAttached {
		return k.collectWarnings(http.MethodPost, "/warnings", object{})
	}
	return k.collectWarnings(http.MethodDelete, "", nil)
}

// Use is like For, and calls Reset when the test ends. Such tests must not run in parallel.
func (k *Kafka) Use(t testing.TB, keep ...string) *Kafka {
	t.Helper()
	view := k.For(t)
	view.afterTest(t, func() error {
		t.Helper()
		return view.reset(keep)
	})
	return view
}

// Reset logs the warnings, ends all faults and empties all topics except those to keep.
// The application keeps running, and offsets do not restart at 0.
func (k *Kafka) Reset(keep ...string) {
	k.t.Helper()
	k.check(k.reset(keep))
}

// CheckWarnings logs the new warnings now. A fault that has not hit fails the test.
func (k *Kafka) CheckWarnings() {
	k.t.Helper()
	k.check(k.collectWarnings(http.MethodPost, "/warnings", object{}))
}

func (k *Kafka) reset(keep []string) error {
	k.t.Helper()
	return k.collectWarnings(http.MethodPost, "/reset", object{"keep": keep})
}

func (k *Kafka) afterTest(t testing.TB, end func() error) {
	t.Helper()
	t.Cleanup(func() {
		t.Helper()
		if t.Failed() {
			t.Log(k.Report())
		}
		// A skipped test has not used its faults.
		if err := end(); err != nil && !t.Skipped() {
			t.Error(err)
		}
	})
}

func (k *Kafka) collectWarnings(method, operation string, body any) error {
	k.t.Helper()
	var result struct{ Warnings []string }
	if err := k.server.request(method, k.path+operation, 0, body, &result); err != nil {
		return err
	}
	return k.warn(result.Warnings)
}

// reportPattern lets the server fail the test, unless it allows the finding.
func (k *Kafka) reportPattern(problems []string) {
	k.t.Helper()
	if len(problems) > 0 {
		k.call("finding", object{"name": "other-form", "message": strings.Join(problems, "\n")})
	}
}

func (k *Kafka) warn(warnings []string) error {
	k.t.Helper()
	if k.failsOnAny && len(warnings) > 0 {
		return errors.New(strings.Join(warnings, "\n"))
	}
	for _, warning := range warnings {
		k.t.Log("Kafka warning: " + warning)
		// Without -v, go test hides the log of a test that passes.
		if t, ok := k.t.(*testing.T); ok && !testing.Verbose() && !t.Failed() {
			fmt.Fprintf(os.Stderr, "%s: Kafka warning: %s\n", t.Name(), warning)
		}
	}
	return nil
}
