package main

import (
	"os"
	"os/exec"
	"strings"
	"testing"
)

// On macOS, packaging commands run and cluster commands ask for Linux.
func TestCheckSystem(t *testing.T) {
	for _, c := range []command{imageCommand, packageCommand, replayCommand} {
		if err := c.checkSystem("darwin"); err != nil {
			t.Errorf("%s on macOS: %v", c.name, err)
		}
	}
	for _, c := range []command{demoCommand, e2eCommand, devCommand, nodeCommand, withCommand} {
		want := "cannot run " + c.name + " on darwin: test clusters need Linux"
		if err := c.checkSystem("darwin"); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("got error %v, want %q", err, want)
		}
	}
}

// Every package of this module compiles for macOS.
func TestConformanceCompilesForMacOS(t *testing.T) {
	cmd := exec.CommandContext(t.Context(), "go", "build", "-C", "../..", "./...")
	cmd.Env = append(os.Environ(), "GOOS=darwin", "GOARCH=arm64", "CGO_ENABLED=0")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%s: %v\n%s", cmd, err, out)
	}
}
