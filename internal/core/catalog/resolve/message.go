package resolve

import (
	"fmt"
	"strings"
)

// MaxMessage is the length of the longest message, in bytes.
const MaxMessage = 4096

// Lists within a message are cut first, so that the text after them remains.
const (
	longList  = 2560
	shortList = 512
)

func verdictf(reason Reason, format string, args ...any) Verdict {
	return Verdict{Reason: reason, Message: clip(fmt.Sprintf(format, args...), MaxMessage)}
}

// clip shortens text to at most limit bytes.
func clip(text string, limit int) string {
	if len(text) <= limit {
		return text
	}
	const suffix = "... and %d more bytes"
	kept := strings.ToValidUTF8(text[:limit-len(fmt.Sprintf(suffix, len(text)))], "")
	return kept + fmt.Sprintf(suffix, len(text)-len(kept))
}

// join lists as many items as fit in limit bytes, at least one, and counts the rest.
func join(items []string, separator string, limit int) string {
	size := -len(separator)
	for i, item := range items {
		size += len(separator) + len(item)
		if size > limit && i > 0 {
			return joinFirst(items, separator, i)
		}
	}
	return strings.Join(items, separator)
}

func joinFirst(items []string, separator string, n int) string {
	if len(items) <= n {
		return strings.Join(items, separator)
	}
	return fmt.Sprintf("%s and %d more", strings.Join(items[:n], separator), len(items)-n)
}

func each[T any](values []T, format func(T) string) []string {
	texts := make([]string, 0, len(values))
	for _, v := range values {
		texts = append(texts, format(v))
	}
	return texts
}
