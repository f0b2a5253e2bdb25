package prometheus

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
)

// Backends have no common error types, so their messages tell the causes apart.
var (
	// limitMarks are those of Mimir, Thanos and VictoriaMetrics, which name the limit.
	limitMarks = []string{
		"err-mimir-max-", "code = ResourceExhausted",
		"-search.maxQueryLen", "-search.maxUniqueTimeseries", "-search.maxSamples", "-search.maxPoints", "-search.maxResponseSeries",
	}

	// syntaxMarks are those of VictoriaMetrics, whose error type is only the HTTP status.
	syntaxMarks = []string{"unparsed data", "unknown func"}
)

// storeMark is in the error of Thanos for a store that failed, which has the type execution.
const storeMark = "rpc error:"

func containsAny(text string, marks []string) bool {
	return slices.ContainsFunc(marks, func(mark string) bool { return strings.Contains(text, mark) })
}

// failure returns the error for a response that was read with the result readErr, or nil.
func (c *Client) failure(status int, d *decoder, readErr error, token string) error {
	quote := func(text string) string { return abridge(c.redact(text, token)) }
	switch {
	case d.errorText != "" || d.errorType == "bad_data" || d.errorType == "execution":
		if advice := queryAdvice(d.errorType, d.errorText); advice != "" && status != http.StatusTooManyRequests {
			return fmt.Errorf("%w: %s; %s", ErrQuery, quote(d.errorText), advice)
		}
		return c.unavailable(fmt.Errorf("status %d: %s%s", status, quote(d.errorText), c.accessHint(status)))
	case status != http.StatusOK:
		return c.unavailable(fmt.Errorf("status %d: %s%s", status, quote(d.body.snippet()), c.statusHint(status)))
	case errors.Is(readErr, ErrQuery):
		return readErr
	case readErr != nil:
		return c.unavailable(fmt.Errorf("the response is no query result: %s; it begins %.100q", quote(readErr.Error()), c.redact(d.body.snippet(), token)))
	case d.warning != "":
		return fmt.Errorf("%w: Prometheus warns %s; check its stores and the query", ErrPartial, quote(d.warning))
	}
	return nil
}

// queryAdvice returns the fix for an error that the query caused, and otherwise "".
func queryAdvice(errorType, text string) string {
	switch {
	case strings.Contains(text, "too many samples"):
		return "narrow it, or raise Prometheus's --query.max-samples"
	case containsAny(text, limitMarks):
		return "narrow it, or raise that limit of the server"
	case errorType == "execution" && strings.Contains(text, storeMark):
		return ""
	case errorType == "bad_data" || errorType == "execution" || containsAny(text, syntaxMarks):
		return "correct it"
	default:
		return ""
	}
}

// abridge quotes the start and the end of a long text. VictoriaMetrics repeats the query
// before it gives the reason.
func abridge(text string) string {
	const head, tail = 150, 250
	runes := []rune(text)
	if len(runes) > head+tail {
		text = string(runes[:head]) + " ... " + string(runes[len(runes)-tail:])
	}
	return strconv.Quote(text)
}

// accessHint returns advice for a status that refuses the client, whatever it asks.
func (c *Client) accessHint(status int) string {
	switch {
	case status == http.StatusTooManyRequests:
		return "; if this persists, raise the server's limit on the rate of queries"
	case status != http.StatusUnauthorized && status != http.StatusForbidden:
		return ""
	case c.aws != nil:
		return "; check " + SigV4RegionVariable + " and that the AWS role allows aps:QueryMetrics"
	default:
		return "; check the credentials and " + HeadersVariable
	}
}

// statusHint returns advice for a response that is not from the query API.
func (c *Client) statusHint(status int) string {
	if hint := c.accessHint(status); hint != "" || status >= http.StatusInternalServerError {
		return hint
	}
	return "; check that " + URLVariable + " is the part before /api/v1"
}
