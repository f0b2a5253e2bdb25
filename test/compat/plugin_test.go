package compat

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/util/sets"
)

// These match the help that cobra prints.
var (
	commandSection = regexp.MustCompile(`(?m)^.*Commands:\n(  .*\n)+`)
	pluginFlagLine = regexp.MustCompile(`(?m)^  (?:(-\w), |    )(--[\w-]+)( [^ ]+)?(.*)$`)
	pluginDefault  = regexp.MustCompile(` \(default (".*"|\[.*\]|true|[0-9]\S*)\)$`)
)

// addPlugin adds the commands and flags of a kubectl plugin.
func (s surface) addPlugin(t *testing.T, binary string) {
	t.Helper()
	run := func(args ...string) string {
		out, err := helpCommand(binary, args...).Output()
		if err != nil {
			return ""
		}
		return string(out)
	}
	program := filepath.Base(binary)
	s.addCommand(t, []string{program}, "", run)
	s.addPluginFlags(program, run("options"))
}

// addCommand adds a command and those below it. run returns the program's output, or
// nothing if it fails. Released commands are tried even if the help no longer lists them.
func (s surface) addCommand(t *testing.T, words []string, parentHelp string, run func(args ...string) string) {
	t.Helper()
	help := run(slices.Concat(words[1:], []string{"--help"})...)
	if help == "" || help == parentHelp { // An unknown subcommand prints the help of its parent.
		return
	}
	command := strings.Join(words, " ")
	s.addf("command %s", command)
	s.addPluginFlags(command, help)

	names := sets.New(releasedCommands(t, command)...)
	for _, m := range commandLine.FindAllStringSubmatch(strings.Join(commandSection.FindAllString(help, -1), ""), -1) {
		names.Insert(m[1])
	}
	for name := range names {
		s.addCommand(t, slices.Concat(words, []string{name}), help, run)
	}
}

// addPluginFlags adds the name, shorthand and default of each flag, and whether it
// takes a value.
func (s surface) addPluginFlags(command, help string) {
	for _, m := range pluginFlagLine.FindAllStringSubmatch(help, -1) {
		shorthand, name, value := m[1], m[2], ""
		if strings.Contains(m[3], "[=") {
			value = "[=VALUE]"
		} else if m[3] != "" {
			value = "=VALUE"
		}
		s.addf("flag %s %s%s%s", command, name, value, pluginDefault.FindString(m[4]))
		if shorthand != "" {
			s.addf("flag %s %s is %s", command, shorthand, name)
		}
	}
}
