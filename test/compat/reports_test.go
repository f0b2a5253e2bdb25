package compat

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/tools/txtar"

	"github.com/provider-finops/provider-finops/internal/testkit/providertest"
)

// A reporter repeats the reports of a record. They are in txtar archives. The name of
// each file there is a command line or a request to the billing API, and its content is
// the released output, after a line with the exit code or HTTP status.
type reporter struct {
	dir string // The record. Commands run in its input directory.
	env []string
	now time.Time // The clock of commands that do not start with "at TIME".
	api string    // The base URL of the billing API, once it is served.
}

func newReporter(t *testing.T, in *providertest.Installation, dir string) *reporter {
	t.Helper()
	return &reporter{dir: dir, now: recordedAt, env: slices.Concat(in.Env, []string{"KUBECONFIG=" + in.Kubeconfig(), "HOME=" + t.TempDir()})}
}

// check reports what the current output lacks, in each view, of the expected output. That is the
// released one, unless the archive of the same name in the directory "corrected" has the report.
func (r *reporter) check(t *testing.T, name string, views ...func(output string) surface) {
	t.Helper()
	path := filepath.Join(r.dir, name)
	corrected := r.corrections(t, name)
	var rewritten txtar.Archive
	for _, f := range readArchive(t, path).Files {
		got, stderr := r.run(t, f.Name)
		want, isCorrected := corrected[f.Name]
		if !isCorrected {
			want = string(f.Data)
		}
		differences := unexcused(t, path, f.Name, got, want, views...)
		if isCorrected || *correct && len(differences) > 0 {
			rewritten.Files = append(rewritten.Files, txtar.File{Name: f.Name, Data: []byte(got)})
			if *correct {
				differences = nil
			}
			// A correction changes values, and never removes a field.
			differences = append(differences, unexcused(t, path, f.Name, got, string(f.Data), fieldsOf)...)
		}
		if len(differences) > 0 {
			t.Logf("%s:\n%s%.2000s", f.Name, stderr, got)
			report(t, path, differences)
		}
	}
	if *correct && len(rewritten.Files) > 0 {
		must(t, os.MkdirAll(filepath.Join(r.dir, "corrected"), 0o755))
		must(t, os.WriteFile(filepath.Join(r.dir, "corrected", name), txtar.Format(&rewritten), 0o644))
	}
}

// corrections returns the corrected outputs of an archive by report.
func (r *reporter) corrections(t *testing.T, name string) map[string]string {
	t.Helper()
	outputs := map[string]string{}
	if !has(r.dir, "corrected/"+name) {
		return outputs
	}
	for _, f := range readArchive(t, filepath.Join(r.dir, "corrected", name)).Files {
		outputs[f.Name] = string(f.Data)
	}
	return outputs
}

// unexcused returns the differences of a report that are not listed as compatible with its record.
func unexcused(t *testing.T, path, line, got, want string, views ...func(output string) surface) []string {
	t.Helper()
	var differences []string
	for _, view := range views {
		for _, d := range view(got).breaks(view(want).public()) {
			differences = append(differences, line+": "+d)
		}
	}
	return incompatible(t, path, differences)
}

// changedBytes returns a diff for each report that is not byte for byte the released one.
func (r *reporter) changedBytes(t *testing.T, name string) []string {
	t.Helper()
	var diffs []string
	for _, f := range readArchive(t, filepath.Join(r.dir, name)).Files {
		if got, stderr := r.run(t, f.Name); got != string(f.Data) {
			diffs = append(diffs, fmt.Sprintf("%s: -released, +current:\n%s%s", f.Name, cmp.Diff(string(f.Data), got), stderr))
		}
	}
	return diffs
}

// record replaces the output of each report in an archive.
func (r *reporter) record(t *testing.T, name string) {
	t.Helper()
	archive := readArchive(t, filepath.Join(r.dir, name))
	for i, f := range archive.Files {
		out, stderr := r.run(t, f.Name)
		// Keeping the status stops a mistyped command from being recorded as a failure.
		if want, _ := parseOutput(string(f.Data)); !strings.HasPrefix(out, want+"\n") {
			t.Errorf("%s: want %q, got:\n%s%s", f.Name, want, out, stderr)
			continue
		}
		archive.Files[i].Data = []byte(out)
	}
	writeRecord(t, name, txtar.Format(archive))
}

// run returns the status line and the output of a report. It replaces a PDF with its
// digest, and leaves out other binary output. After "2>&1", standard error follows the output.
func (r *reporter) run(t *testing.T, line string) (out, stderr string) {
	t.Helper()
	var status string
	var body, log bytes.Buffer
	if path, ok := strings.CutPrefix(line, "GET /"); ok {
		response, err := http.Get(r.serveAPI(t) + path)
		must(t, err)
		_, err = io.Copy(&body, response.Body)
		must(t, errors.Join(err, response.Body.Close()))
		status = fmt.Sprint("HTTP ", response.StatusCode)
	} else {
		command, withStderr := strings.CutSuffix(line, " 2>&1")
		cmd := r.command(t, command)
		cmd.Stdout = &body
		cmd.Stderr = &log
		if err := cmd.Run(); cmd.ProcessState == nil {
			t.Fatal(err)
		}
		status = fmt.Sprint("exit ", cmd.ProcessState.ExitCode())
		if withStderr {
			body.Write(log.Bytes())
		}
	}
	if bytes.HasPrefix(body.Bytes(), []byte("%PDF-")) {
		return fmt.Sprintf("%s\nPDF with SHA-256 %x\n", status, sha256.Sum256(body.Bytes())), log.String()
	}
	if !utf8.Valid(body.Bytes()) {
		body.Reset()
	}
	return status + "\n" + body.String(), log.String()
}

// succeed runs a command that must exit with 0.
func (r *reporter) succeed(t *testing.T, line string) {
	t.Helper()
	if out, stderr := r.run(t, line); !strings.HasPrefix(out, "exit 0\n") {
		t.Fatalf("%s: %s%s", line, out, stderr)
	}
}

func (r *reporter) command(t *testing.T, line string) *exec.Cmd {
	t.Helper()
	words := strings.Fields(line)
	now := r.now
	if words[0] == "at" {
		var err error
		now, err = time.Parse(time.RFC3339, words[1])
		must(t, err)
		words = words[2:]
	}
	if words[0] == "kubectl-finops" {
		words = append(words, "--database", providertest.ClockOffset(now))
	}
	cmd := exec.CommandContext(t.Context(), binary(t, words[0]), words[1:]...)
	cmd.Dir, cmd.Env = filepath.Join(r.dir, "input"), r.env
	return cmd
}

// serveAPI runs "kubectl finops ui" until the test ends. It serves the billing API's
// handler, and needs no aggregation layer.
func (r *reporter) serveAPI(t *testing.T) string {
	t.Helper()
	if r.api == "" {
		cmd := r.command(t, "kubectl-finops ui")
		var log bytes.Buffer
		cmd.Stderr = &log
		stdout, err := cmd.StdoutPipe()
		must(t, err)
		must(t, cmd.Start())
		t.Cleanup(func() { _, r.api = cmd.Wait(), "" })
		url, err := bufio.NewReader(stdout).ReadString('\n')
		if err != nil {
			t.Fatalf("kubectl finops ui printed no URL (%v):\n%s", cmd.Wait(), &log)
		}
		r.api = strings.TrimSpace(url)
	}
	return r.api
}

// addFleetServer makes the database a hub with itself as the foreign server "self".
func addFleetServer(t *testing.T, in *providertest.Installation) {
	t.Helper()
	c := in.DB.Config()
	_, err := in.DB.Exec(t.Context(), fmt.Sprintf(`CREATE EXTENSION postgres_fdw;
		CREATE SERVER self FOREIGN DATA WRAPPER postgres_fdw OPTIONS (host '%s', port '%d', dbname '%s');
		CREATE USER MAPPING FOR CURRENT_USER SERVER self OPTIONS (user '%s', password '%s')`, c.Host, c.Port, c.Database, c.User, c.Password))
	must(t, err)
}
