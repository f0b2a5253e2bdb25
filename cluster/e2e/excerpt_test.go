package e2e

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// failedRun is kuttl 0.26's output for a test case whose second step fails.
const failedRun = `=== CONT  kuttl/harness/plan
    logger.go:42: 09:54:49 | plan/1-order | starting test step 1-order
    logger.go:42: 09:54:49 | plan/1-order | test step completed 1-order
    logger.go:42: 09:54:50 | plan/2-bill | starting test step 2-bill
    logger.go:42: 09:54:52 | plan/2-bill | got 42 micros
    logger.go:42: 09:54:53 | plan/2-bill | test step failed 2-bill
    logger.go:42: 09:54:53 | plan/2-bill | collecting log output for [type==command,command: seq 1]
    logger.go:42: 09:54:53 | plan/2-bill | 1
    case.go:333: failed in step 2-bill
    case.go:335: command "check" failed, exit status 1
    logger.go:42: 09:54:53 | plan | plan events from ns kuttl-closing-buzzard-jqwz:
--- FAIL: kuttl (3.06s)
`

// attempt is the output of one attempt at an assertion with two commands.
func attempt(at, result string) string {
	prefix := "    logger.go:42: " + at + " | plan/2-bill | "
	return prefix + "running command: [ready]\n" + prefix + "running command: [check]\n" + prefix + result + "\n"
}

func TestFailureExcerpt(t *testing.T) {
	for name, tc := range map[string]struct{ output, want string }{
		"FailedStep": {failedRun, `
    starting test step 2-bill
    got 42 micros
    failed in step 2-bill
    command "check" failed, exit status 1`},
		"RetriedAssertion": {attempt("09:54:50", "got 0") + attempt("09:54:51", "got 0") + attempt("09:54:52", "got 42") + attempt("09:54:53", "got 42"), `
    running command: [ready]
    running command: [check]
    got 0
    running command: [ready]
    running command: [check]
    got 42`},
		"NoOutput": {"", ""},
		"LongLine": {
			"start" + strings.Repeat("µ", 10000) + "cause",
			"\n    start" + strings.Repeat("µ", 145) + " ... " + strings.Repeat("µ", 145) + "cause",
		},
		"LongOutputBeforeKuttl": {
			"first\n" + strings.Repeat("x\n", 100) + "last\n",
			"\n    first\n    ..." + strings.Repeat("\n    x", excerptLines-1) + "\n    last",
		},
	} {
		if diff := cmp.Diff(tc.want, failureExcerpt(tc.output)); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}
