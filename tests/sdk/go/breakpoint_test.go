package scenarios

import (
	"fmt"
	"os"
	"testing"
	"time"

	. "compat.example/compattest"
)

// TestBreakpoint is stopped during its wait by test_packages.py.
func TestBreakpoint(t *testing.T) {
	if os.Getenv("BREAKPOINT") == "" {
		t.Skip("BREAKPOINT is not set")
	}
	kafka := Start(t)
	fmt.Println(kafka.BootstrapServers)
	kafka.Within(3*time.Second).ExpectCount("orders", 1)
}
