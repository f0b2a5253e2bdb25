package bill

import (
	"strings"
	"unicode"
)

// SafeCell prefixes an apostrophe to text that a spreadsheet would run as a formula.
// Use it for every text cell of a CSV file, and never for numbers.
func SafeCell(text string) string {
	for _, r := range text {
		if strings.ContainsRune("=+-@\t\r\n", r) {
			return "'" + text
		}
		if !unicode.IsSpace(r) {
			break
		}
	}
	return text
}
