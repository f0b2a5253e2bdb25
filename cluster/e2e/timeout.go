package e2e

import (
	"context"
	"fmt"
	"os"
	"time"
)

// timeoutVariable limits the total duration of a test case's steps. kuttl's own timeout kills
// a script's shell, and then waits without limit for its children to close their output.
const timeoutVariable = "FINOPS_TEST_CASE_TIMEOUT"

// caseTimeout returns the value of timeoutVariable, or zero if it is unset.
func caseTimeout() (time.Duration, error) {
	text := os.Getenv(timeoutVariable)
	if text == "" {
		return 0, nil
	}
	timeout, err := time.ParseDuration(text)
	if err != nil || timeout <= 0 {
		return 0, fmt.Errorf("invalid %s %q: use a positive duration such as 20m, or unset it", timeoutVariable, text)
	}
	return timeout, nil
}

// withCaseTimeout applies timeoutVariable, if it is set, to ctx.
func withCaseTimeout(ctx context.Context) (context.Context, context.CancelFunc, error) {
	timeout, err := caseTimeout()
	if err != nil || timeout == 0 {
		return ctx, func() {}, err
	}
	ctx, cancel := context.WithTimeoutCause(ctx, timeout, fmt.Errorf("the steps did not finish within %s (%s)", timeout, timeoutVariable))
	return ctx, cancel, nil
}
