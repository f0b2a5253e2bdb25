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
	help, err := helpCommand(binary, "--help").CombinedOutput()
	must(t, err)
	s.addFlags(program, string(help))

	commands := sets.New[string]()
	for _, m := range commandLine.FindAllStringSubmatch(string(help), -1) {
		commands.Insert(m[1])
	}
	for name := range commands.Insert(releasedCommands(t, program)...) {
		if help, err := helpCommand(binary, name, "--help").CombinedOutput(); err == nil {
			s.addf("command %s %s", program, name)
			s.addFlags(program+" "+name, string(help))
		}
	}
}

// helpCommand fixes the environment, because some flags take their default from it.
func helpCommand(binary string, args ...string) *exec.Cmd {
	cmd := exec.Command(binary, args...)
	cmd.Env = []string{"HOME=/home/user"}
	return cmd
}

// releasedCommands lists the direct subcommands of a command in all releases.
func releasedCommands(t *testing.T, command string) []string {
	t.Helper()
	var names []string
	for _, path := range glob(t, "testdata/*/surface.txt") {
		for _, entry := range readLines(t, path) {
			if name, ok := strings.CutPrefix(entry, "command "+command+" "); ok && !strings.Contains(name, " ") {
				names = append(names, name)
			}
		}
	}
	return names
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
