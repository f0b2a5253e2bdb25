package product

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"strings"

	"github.com/provider-finops/provider-finops/cluster/process"
)

// Kubectl runs kubectl against one cluster.
type Kubectl struct {
	Path       string
	Kubeconfig string
	Cache      string // Discovery cache directory.
	Dir        string // Working directory.
}

// Run returns kubectl's stdout. Errors include its stderr.
func (k Kubectl) Run(ctx context.Context, args ...string) (string, error) {
	cmd := process.Command(ctx, k.Path, args...)
	cmd.Dir = k.Dir
	cmd.Env = k.Environment()
	var out, stderr bytes.Buffer
	cmd.Stdout = &out
	cmd.Stderr = &stderr
	if err := cmd.Run(); err != nil {
		return out.String(), fmt.Errorf("cannot run kubectl %s: %w\n%s", strings.Join(args, " "), err, stderr.String())
	}
	return out.String(), nil
}

// Environment returns the environment for kubectl.
func (k Kubectl) Environment() []string {
	return append(os.Environ(), "KUBECONFIG="+k.Kubeconfig, "KUBECACHEDIR="+k.Cache)
}

// Get decodes the output of kubectl get.
func (k Kubectl) Get(ctx context.Context, into any, args ...string) error {
	return k.read(ctx, into, append([]string{"get", "--output=json"}, args...)...)
}

// read decodes a command's JSON output.
func (k Kubectl) read(ctx context.Context, into any, args ...string) error {
	text, err := k.Run(ctx, args...)
	if err != nil {
		return err
	}
	if err := json.Unmarshal([]byte(text), into); err != nil {
		return fmt.Errorf("cannot decode the output of kubectl %s: %w", strings.Join(args, " "), err)
	}
	return nil
}
