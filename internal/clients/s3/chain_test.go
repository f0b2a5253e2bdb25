package s3_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/provider-finops/provider-finops/internal/clients/s3"
	"github.com/provider-finops/provider-finops/internal/testkit/awstest"
)

// put uploads to an empty bucket in eu-west-1, and reports whether a signed upload arrived.
func put(t *testing.T, c s3.Config) (bool, error) {
	t.Helper()
	var stored atomic.Bool
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch err := awstest.Verify(r, "eu-west-1", "s3"); {
		case err != nil:
			http.Error(w, fmt.Sprintf("<Error><Code>SignatureDoesNotMatch</Code><Message>%v</Message></Error>", err), http.StatusForbidden)
		case r.Method == http.MethodPut:
			stored.Store(true)
		default:
			http.Error(w, "<Error><Code>NoSuchKey</Code></Error>", http.StatusNotFound)
		}
	}))
	defer server.Close()
	c.Endpoint = server.URL
	c.Bucket = "billing"
	bucket, err := s3.New(c)
	if err != nil {
		return false, err
	}
	err = bucket.Put(t.Context(), "focus.csv", "close-1", "text/csv", io.NewSectionReader(strings.NewReader("a,b"), 0, 3))
	return stored.Load(), err
}

func TestDefaultCredentials(t *testing.T) {
	for name, variables := range awstest.Sources(t) {
		t.Run(name, func(t *testing.T) {
			awstest.Setenv(t, variables)
			if stored, err := put(t, s3.Config{Region: "eu-west-1", UseDefaultCredentials: true}); !stored || err != nil {
				t.Errorf("stored: %t, error: %v", stored, err)
			}
		})
	}
}

func TestDefaultCredentialsFailures(t *testing.T) {
	keys := awstest.Sources(t)["Variables"]
	cases := map[string]struct {
		aws    map[string]string
		config s3.Config
		want   string
	}{
		"NotOptedIn":    {keys, s3.Config{Region: "eu-west-1"}, "the access key is missing"},
		"OtherRegion":   {keys, s3.Config{Region: "us-east-2", UseDefaultCredentials: true}, "SignatureDoesNotMatch"},
		"NoCredentials": {nil, s3.Config{Region: "eu-west-1", UseDefaultCredentials: true}, "give the pod's ServiceAccount a role"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			awstest.Setenv(t, tc.aws)
			stored, err := put(t, tc.config)
			if got := fmt.Sprint(err); stored || !strings.Contains(got, tc.want) || strings.Contains(got, "hunter2") {
				t.Errorf("stored: %t, got error %v, want %q and no secret", stored, err, tc.want)
			}
		})
	}
}
