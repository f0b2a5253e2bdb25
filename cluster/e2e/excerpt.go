package e2e

import (
	"regexp"
	"slices"
	"strings"
)

// excerptLines limits each of the two parts of a failure's excerpt.
const excerptLines = 25

// logPrefix starts kuttl's log lines, as in "logger.go:42: 10:00:00 | case/1-step | ".
var logPrefix = regexp.MustCompile(`^\s*\w+\.go:\d+: (\d\d:\d\d:\d\d \| [^|]*\| )?`)

// failureExcerpt returns the failed step's last output and kuttl's errors, or the
// last lines if no step failed. It omits the diagnostics and events that kuttl
// prints around the errors, which can fill all that a CI system keeps of a log.
func failureExcerpt(output string) string {
	lines := strings.Split(strings.TrimSpace(output), "\n")
	step, rest := splitAt(lines, "| collecting log output", "| test step failed", ": failed in step")
	for i, line := range slices.Backward(step) {
		if strings.Contains(line, "| starting test step") {
			step = step[i:]
			break
		}
	}
	_, rest = splitAt(rest, ": failed in step")
	reasons, _ := splitAt(rest, " logger.go:", " harness.go:", "=== NAME")

	var text strings.Builder
	for _, line := range slices.Concat(shorten(step), shorten(reasons)) {
		if line != "" {
			text.WriteString("\n    " + logPrefix.ReplaceAllString(line, ""))
		}
	}
	return text.String()
}

// splitAt splits lines before the first one that contains any of the markers.
func splitAt(lines []string, markers ...string) (before, rest []string) {
	for i, line := range lines {
		if slices.ContainsFunc(markers, func(marker string) bool { return strings.Contains(line, marker) }) {
			return lines[:i], lines[i:]
		}
	}
	return lines, nil
}

// shorten keeps the first line, which names the step, and the last excerptLines.
func shorten(lines []string) []string {
	if len(lines) <= 1+excerptLines {
		return lines
	}
	return slices.Concat([]string{lines[0], "..."}, lines[len(lines)-excerptLines:])
}
