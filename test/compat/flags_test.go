package compat

import (
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/util/sets"
)

var (
	commandLine = regexp.MustCompile(`(?m)^  ([a-z][a-z0-9-]*) `)

	// These match the output of flag.PrintDefaults.
	flagLine    = regexp.MustCompile(`(?m)^  -(\S+)( .+)?((?:(?:\n    )?\t.*)+)`)
	flagDefault = regexp.MustCompile(` \(default (".*"|true|[0-9]\S*)\)$`)
)

// addProgram adds the commands and flags in a binary's help to the public surface
// that is compared with earlier releases. Released commands are tried even if the
// help no longer lists them, as they may have become aliases.
func (s surface) addProgram(t *testing.T, binary string) {
	t.Helper()
	program := filepath.Base(binary)
	help, err := exec.Command(binary, "--help").CombinedOutput()
	must(t, err)
	s.addFlags(program, string(help))

	commands := sets.New[string]()
	for _, m := range commandLine.FindAllStringSubmatch(string(help), -1) {
		commands.Insert(m[1])
	}
	for _, path := range glob(t, "testdata/*/surface.txt") {
		for _, entry := range readLines(t, path) {
			if name, ok := strings.CutPrefix(entry, "command "+program+" "); ok {
				commands.Insert(name)
			}
		}
	}
	for name := range commands {
		if help, err := exec.Command(binary, name, "--help").CombinedOutput(); err == nil {
			s.addf("command %s %s", program, name)
			s.addFlags(program+" "+name, string(help))
		}
	}
}

// addFlags adds the name and default of each flag, and whether it takes a value.
func (s surface) addFlags(command, help string) {
	for _, m := range flagLine.FindAllStringSubmatch(help, -1) {
		name := m[1]
		if m[2] != "" {
			name += "=VALUE"
		}
		s.addf("flag %s --%s%s", command, name, strings.ReplaceAll(flagDefault.FindString(m[3]), runtime.GOARCH, "GOARCH"))
	}
}
