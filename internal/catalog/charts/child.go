package charts

import (
	"encoding/json"
	"io"
	"log"
	"os"
	"regexp"
	"runtime/debug"
	"runtime/metrics"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/catalog/images"
)

const (
	memoryLimit = 384 << 20
	stackLimit  = 64 << 20
	exitMemory  = 3
)

// outOfMemoryPattern matches the Go runtime's last words, if it stops the child first.
var outOfMemoryPattern = regexp.MustCompile(`(?m)^fatal error: (stack overflow|.*out of memory|.*cannot allocate memory)`)

// Serve makes this process the child of a Runner if it was started as one, and then exits.
func Serve(inspect images.Inspector) {
	if len(os.Args) != 2 || os.Args[1] != Command {
		return
	}
	log.SetOutput(io.Discard) // Helm logs values.
	debug.SetMemoryLimit(memoryLimit * 2 / 3)
	debug.SetMaxStack(stackLimit)
	go watchMemory()
	time.AfterFunc(2*timeLimit, func() { os.Exit(1) }) // In case the parent is gone.

	var chart images.Chart
	if json.NewDecoder(os.Stdin).Decode(&chart) != nil {
		os.Exit(1)
	}
	report, err := inspect(chart)
	if err != nil {
		os.Exit(1)
	}
	if err := json.NewEncoder(os.Stdout).Encode(report); err != nil {
		os.Exit(1)
	}
	os.Exit(0)
}

// watchMemory works on every system, unlike a resource limit. The runtime counts a large
// allocation before its pages are touched, so polling is early enough.
func watchMemory() {
	samples := []metrics.Sample{{Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"}}
	for range time.Tick(2 * time.Millisecond) {
		metrics.Read(samples)
		if samples[0].Value.Uint64()-samples[1].Value.Uint64() > memoryLimit {
			os.Exit(exitMemory)
		}
	}
}
