package e2e

import (
	"regexp"
	"slices"
	"strings"
)

// These limits make a failure's excerpt fit a screen.
const (
	excerptLines = 15  // For each of its two parts.
	excerptWidth = 300 // Characters per line.
)

// logPrefix starts kuttl's log lines, as in "logger.go:42: 10:00:00 | case/1-step | ".
var logPrefix = regexp.MustCompile(`^\s*\w+\.go:\d+: (\d\d:\d\d:\d\d \| [^|]*\| )?`)

// failureExcerpt returns the failed step's last output and kuttl's errors, or the
// last lines if no step failed. It omits the diagnostics and events that kuttl
// prints around the errors.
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
	for _, line := range slices.Concat(shorten(dropRetries(step)), shorten(reasons)) {
		if line != "" {
			text.WriteString("\n    " + truncate(logPrefix.ReplaceAllString(line, "")))
		}
	}
	return text.String()
}

// truncate removes the middle of a long line. An error's cause is usually at its end.
func truncate(line string) string {
	runes := []rune(line)
	if len(runes) <= excerptWidth {
		return line
	}
	return string(runes[:excerptWidth/2]) + " ... " + string(runes[len(runes)-excerptWidth/2:])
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

// dropRetries removes commands and their output if they only repeat the preceding
// lines. kuttl retries a failing assertion every second until its timeout.
func dropRetries(lines []string) []string {
	var commands []string // Each with its output.
	for _, line := range lines {
		line = logPrefix.ReplaceAllString(line, "")
		if len(commands) == 0 || strings.HasPrefix(line, "running command:") {
			commands = append(commands, line)
		} else {
			commands[len(commands)-1] += "\n" + line
		}
	}
	kept := make([]string, 0, len(commands))
	for _, command := range commands {
		kept = append(kept, command)
		for n := 1; 2*n <= len(kept); n++ { // An attempt has n commands.
			if last := len(kept) - n; slices.Equal(kept[last-n:last], kept[last:]) {
				kept = kept[:last]
				break
			}
		}
	}
	return strings.Split(strings.Join(kept, "\n"), "\n")
}

// shorten keeps the first line, which names the step, and the last excerptLines.
func shorten(lines []string) []string {
	if len(lines) <= 1+excerptLines {
		return lines
	}
	return slices.Concat([]string{lines[0], "..."}, lines[len(lines)-excerptLines:])
}
