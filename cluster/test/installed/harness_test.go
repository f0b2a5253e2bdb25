package installed

import (
	"bufio"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/cluster/testbed"
	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

// userRepository returns a shell in a copy of testdata, outside the checkout.
func userRepository(t *testing.T) shell {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "my platform")
	if err := os.CopyFS(dir, os.DirFS("testdata")); err != nil {
		t.Fatal(err)
	}
	return shell{dir: dir, env: []string{testbed.KubeconfigVariable + "="}}
}

func wantMatch(t *testing.T, output, pattern string) {
	t.Helper()
	if !regexp.MustCompile(pattern).MatchString(output) {
		t.Errorf("the output does not match %q:\n%s", pattern, output)
	}
}

// The binaries of a release work from any directory without being on PATH.
func TestConformanceReleaseBinaries(t *testing.T) {
	t.Parallel()
	bin := buildRelease(t)
	harness, provider := filepath.Join(bin, "harness"), "--provider="+filepath.Join(bin, "provider-finops")

	t.Run("KeptDemo", func(t *testing.T) {
		user := userRepository(t)
		output := keepDemo(t, user.command(t, harness, "demo", "--keep", provider))
		_, lastStep, _ := strings.Cut(output, "$ kubectl finops bill")
		wantMatch(t, lastStep, `(?s)\bbrasserie +250\.00 EUR.*\bmueller +500\.00 EUR`) // Their minimums.
		wantMatch(t, user.run(t, "head", "-c5", "_output/demo-statements.pdf"), `^%PDF-`)

		// The parent Subscription is listed above its child.
		const bill = `acme-platform .*\d\.\d\d.*\n.*acme-web .*\d\.\d\d`
		wantMatch(t, user.run(t, "sh", "-ec", `eval "$("$0" attach)"; harness next-hour; kubectl finops bill -n acme --period $MONTH`, harness), bill)

		// The page keeps its address, and follows the clock.
		response, err := http.Get(regexp.MustCompile(`http://\S+`).FindString(output) + "context")
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = response.Body.Close() }()
		body, err := io.ReadAll(response.Body)
		if err != nil {
			t.Fatal(err)
		}
		wantMatch(t, string(body), `-02-18T15:`)
	})

	t.Run("OwnSuites", func(t *testing.T) {
		user := userRepository(t)
		// The project's test function plays the part of the user's.
		function, err := toolbox.Function(t.Context(), checkout(t), t.Output())
		if err != nil {
			t.Fatal(err)
		}
		user.run(t, "install", "-D", function.Path("function"), "passing/compositions/bin/function-workspace")
		wantMatch(t, user.run(t, harness, "e2e", provider, "--tests=passing"), `\n4 passed, 0 failed$`)
		wantMatch(t, user.run(t, "ls", "_output/reports/controlplane"), `^components-locked.xml\ncompositions-workspace.xml\nmeters-examples.xml\ntenant-monthly-bill.xml$`)
	})
}

// After "go install", the harness finds the provider on PATH and needs no plugin.
func TestConformanceGoInstall(t *testing.T) {
	t.Parallel()
	bin, user := goInstall(t), userRepository(t)
	harness := filepath.Join(t.TempDir(), "harness")
	user.run(t, "mv", filepath.Join(bin, "harness"), harness) // It would also look beside itself.
	user.env = append(user.env, "PATH="+bin+":"+os.Getenv("PATH"))

	t.Run("Demo", func(t *testing.T) {
		wantMatch(t, user.run(t, harness, "demo"), `(?s)they agree to the micro.*Show the bill.*acme [^\n]*\d\.\d\d`)
	})

	// Neither test case has a step 00. The failure's reason follows the summary.
	t.Run("FailingSuite", func(t *testing.T) {
		out, err := user.command(t, harness, "e2e", "--tests=failing").CombinedOutput()
		if err == nil {
			t.Error("the run succeeded")
		}
		wantMatch(t, string(out), `(?s)\n1 passed, 1 failed\n.*plans/plan-b.*got 42 micros`)
		wantMatch(t, string(out), `=== plans/plan-b\nthe full output is in /.+/my platform/_output/reports/controlplane/plans-plan-b\.log\n--- FAILED`)
		wantMatch(t, user.run(t, "cat", "_output/reports/controlplane/plans-plan-b.log"), `(?s)got 42 micros.*\| 100\n`)
	})
}

// keepDemo starts "harness demo --keep" and returns its output once the cluster
// can be attached to. The end of the test stops it.
func keepDemo(t *testing.T, demo *exec.Cmd) string {
	t.Helper()
	stdout, err := demo.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	demo.Stderr = demo.Stdout
	if err := demo.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = demo.Wait() }) // Reports only the cancelled context.
	var output strings.Builder
	for lines := bufio.NewScanner(stdout); lines.Scan(); {
		output.WriteString(lines.Text() + "\n")
		if strings.HasPrefix(lines.Text(), "The web page") {
			return output.String()
		}
	}
	t.Fatalf("the demo exited:\n%s", &output)
	return ""
}
