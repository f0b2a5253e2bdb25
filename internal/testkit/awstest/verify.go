package awstest

import (
	"bytes"
	"cmp"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strings"
)

var authorization = regexp.MustCompile(`^AWS4-HMAC-SHA256 Credential=` + AccessKeyID + `/(\d{8})/[^,]+, ?SignedHeaders=([^,]+), ?Signature=(\w+)$`)

// Verify recomputes the signature of a request whose path needs no escaping. Like AWS, it quotes
// the canonical request, with the session token, if the signature differs.
func Verify(r *http.Request, region, service string) error {
	match := authorization.FindStringSubmatch(r.Header.Get("Authorization"))
	if match == nil || r.Header.Get("X-Amz-Security-Token") != SessionToken {
		return errors.New("the request lacks the issued credentials")
	}
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return fmt.Errorf("cannot read the request: %w", err)
	}
	r.Body = io.NopCloser(bytes.NewReader(body))

	lines := []string{r.Method, r.URL.EscapedPath(), strings.ReplaceAll(r.URL.Query().Encode(), "+", "%20")}
	headers := r.Header.Clone()
	headers.Set("Host", r.Host)
	for name := range strings.SplitSeq(match[2], ";") {
		if headers.Values(name) == nil {
			return fmt.Errorf("the signed header %s is missing", name)
		}
		lines = append(lines, name+":"+strings.Join(headers.Values(name), ","))
	}
	payload := cmp.Or(r.Header.Get("X-Amz-Content-Sha256"), fmt.Sprintf("%x", sha256.Sum256(body)))
	canonical := strings.Join(append(lines, "", match[2], payload), "\n")

	scope := []string{match[1], region, service, "aws4_request"}
	text := fmt.Sprintf("AWS4-HMAC-SHA256\n%s\n%s\n%x", r.Header.Get("X-Amz-Date"), strings.Join(scope, "/"), sha256.Sum256([]byte(canonical)))
	key := []byte("AWS4" + SecretAccessKey)
	for _, part := range append(scope, text) {
		mac := hmac.New(sha256.New, key)
		mac.Write([]byte(part))
		key = mac.Sum(nil)
	}
	if hex.EncodeToString(key) != match[3] {
		return fmt.Errorf("the signature does not match %s", strings.Join(lines, " "))
	}
	return nil
}
