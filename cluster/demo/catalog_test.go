package demo

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/cluster/control"
)

func catalogOptions(t *testing.T) Options {
	t.Helper()
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	return Options{Root: root, Out: t.Output()}
}

// Each step of the demo checks its own result.
func TestConformanceCatalogDemo(t *testing.T) {
	if err := RunCatalog(t.Context(), catalogOptions(t)); err != nil {
		t.Fatal(err)
	}
}

// TestConformanceCatalogGuide runs the guide's shell blocks, and expects each text block
// in the output of the one before it. Blocks tagged sh need another cluster or tool.
func TestConformanceCatalogGuide(t *testing.T) {
	guide, err := os.ReadFile("../../docs/catalog/release.md")
	blocks := regexp.MustCompile("(?s)```(shell|text)\n(.*?)```").FindAllStringSubmatch(string(guide), -1)
	if err != nil || len(blocks) == 0 {
		t.Fatalf("found no commands: %v", err)
	}
	err = withCatalog(t.Context(), catalogOptions(t), func(d *catalogDemo) (err error) {
		var output string
		for _, block := range blocks {
			if block[1] == "shell" {
				d.command(block[2])
				if output, err = d.shell(t.Context(), block[2]); err != nil {
					return err
				}
				d.output(output)
			} else if !strings.Contains(output, block[2]) {
				return fmt.Errorf("the output lacks:\n%s", block[2])
			}
		}
		return reconfigure(t.Context(), d)
	})
	if err != nil {
		t.Fatal(err)
	}
}

// reconfigure does what "harness controller" does in an attached shell.
func reconfigure(ctx context.Context, d *catalogDemo) error {
	if err := d.Publish(); err != nil {
		return err
	}
	var server string
	for _, variable := range d.Environment() {
		if value, ok := strings.CutPrefix(variable, control.Variable+"="); ok {
			server = value
		}
	}
	if control.Configure(ctx, server, []string{"--no-such-flag"}) == nil {
		return errors.New("the catalog did not get the flag")
	}
	return control.Configure(ctx, server, []string{"--settle=1s"})
}
