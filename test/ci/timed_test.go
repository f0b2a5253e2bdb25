package ci

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// checkout returns a directory with .ci/timed and the given files.
func checkout(t *testing.T, files map[string]string) string {
	dir := t.TempDir()
	script, err := os.ReadFile(filepath.Join(root(t), ".ci", "timed"))
	check(t, err)
	files[".ci/timed"] = string(script)
	for name, text := range files {
		path := filepath.Join(dir, name)
		check(t, os.MkdirAll(filepath.Dir(path), 0o755))
		check(t, os.WriteFile(path, []byte(text), 0o755))
	}
	return dir
}

// timed runs a shell command as the outermost target.
func timed(t *testing.T, dir, command string) (string, error) {
	cmd := exec.CommandContext(t.Context(), ".ci/timed", "target", "all", "sh", "-c", command)
	cmd.Dir = dir
	cmd.Env = append(cmd.Environ(), "FINOPS_TEST_TIMINGS=")
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func TestSummaryRanksByCPU(t *testing.T) {
	rows := []string{
		"kuttl\ta\t90\t1", "kuttl\tb\t2\t20", "kuttl\tc\t3\t3", "kuttl\td\t4\t4", "kuttl\te\t5\t5", "kuttl\tf\t6\t6", "kuttl\tg\t7\t100", "kuttl\th\t8\t2",
		"tool\tlink\t1,60\t1,20\t0,40", "tool\tlink\t1,60\t1,20\t0,20",
	}
	dir := checkout(t, map[string]string{"rows": strings.Join(rows, "\n") + "\n"})
	out, err := timed(t, dir, `cat rows >>"$FINOPS_TEST_TIMINGS"`)
	check(t, err)
	_, got, _ := strings.Cut(out, "  all\n")
	const want = `    CPU    WALL  GO TEST BUILD STEP
     3s      3s  link (2 runs)
    CPU    WALL  KUTTL TEST CASE
   100s      7s  g
    20s      2s  b
     6s      6s  f
     5s      5s  e
     4s      4s  d
     3s      3s  c
     3s     98s  2 more
all timings are in _output/timings.tsv
`
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestFailureKeepsStatusAndOutput(t *testing.T) {
	out, err := timed(t, checkout(t, map[string]string{}), `.ci/timed target good true; .ci/timed target bad sh -c 'echo why >&2; exit 3'`)
	if exit, ok := errors.AsType[*exec.ExitError](err); !ok || exit.ExitCode() != 3 {
		t.Errorf("got error %v, want exit status 3", err)
	}
	if !strings.HasPrefix(out, "why\n") || !strings.HasSuffix(out, "\nFAILED: bad all\n") || strings.Count(out, "TARGET") != 1 {
		t.Errorf("want the command's output, one summary and the failed targets, got:\n%s", out)
	}
}

// go test does not promise to cache results with -exec. Timing must neither disable
// the cache nor hide a changed input from it.
func TestTimedPackagesAreCached(t *testing.T) {
	dir := checkout(t, map[string]string{
		"go.mod":      "module m\n",
		"p/p_test.go": `package p; import ("os"; "testing"); func Test(t *testing.T) { t.Log(os.Getenv("INPUT")) }`,
	})
	for _, run := range []struct {
		input  string
		cached bool
	}{{"first", false}, {"first", true}, {"second", false}} {
		out, err := timed(t, dir, "INPUT="+run.input+` go test -vet=off -exec="$PWD/.ci/timed package" ./p`)
		if err != nil {
			t.Fatalf("%v:\n%s", err, out)
		}
		if strings.Contains(out, "(cached)") != run.cached || strings.Contains(out, "s  p\n") == run.cached {
			t.Errorf("%+v: want either a cached result or a timing, got:\n%s", run, out)
		}
	}
}
