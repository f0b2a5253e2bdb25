package endpoint

import (
	"encoding/base64"
	"net/url"
	"strings"
)

const (
	redacted = "xxxxx"

	// tokenPrefixBytes is how much of a token identifies it in a response.
	tokenPrefixBytes = 8
)

// Redact removes the credentials of a request from text quoted from its response. Some
// proxies echo the Authorization header in error pages. The text is cut where a token
// begins, because a quotation can end in the middle of one.
func Redact(text string, user *url.Userinfo, tokens ...string) string {
	if user != nil {
		password, _ := user.Password()
		pairs := []string{base64.StdEncoding.EncodeToString([]byte(user.Username() + ":" + password)), redacted}
		if password != "" {
			pairs = append(pairs, user.String(), redacted, password, redacted)
		}
		text = strings.NewReplacer(pairs...).Replace(text)
	}
	for _, token := range tokens {
		if before, _, found := strings.Cut(text, token[:min(len(token), tokenPrefixBytes)]); found && token != "" {
			text = before + redacted
		}
	}
	return text
}
