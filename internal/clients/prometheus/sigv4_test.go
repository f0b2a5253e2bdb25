package prometheus_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/testkit/awstest"
)

// workspace returns the settings for a server that accepts one method, signed for eu-west-1.
func workspace(t *testing.T, method string) map[string]string {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != method {
			w.WriteHeader(http.StatusMethodNotAllowed)
			return
		}
		if err := awstest.Verify(r, "eu-west-1", "aps"); err != nil {
			http.Error(w, err.Error(), http.StatusUnauthorized)
			return
		}
		fmt.Fprint(w, matrix("", ""))
	}))
	t.Cleanup(server.Close)
	return map[string]string{"PROMETHEUS_URL": server.URL + "/workspaces/ws-1", "PROMETHEUS_SIGV4_REGION": "eu-west-1", "PROMETHEUS_HEADERS": "X-Team: a"}
}

func TestSigV4(t *testing.T) {
	for name, variables := range awstest.Sources(t) {
		t.Run(name, func(t *testing.T) {
			awstest.Setenv(t, variables)
			for _, method := range []string{http.MethodPost, http.MethodGet} {
				if _, err := fetch(t, workspace(t, method)); err != nil {
					t.Errorf("%s: %v", method, err)
				}
			}
		})
	}
}

func TestSigV4Failures(t *testing.T) {
	keys := awstest.Sources(t)["Variables"]
	process := filepath.Join(t.TempDir(), "config")
	if err := os.WriteFile(process, []byte("[default]\ncredential_process = echo hunter2\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	cases := map[string]struct {
		aws                   map[string]string
		variable, value, want string
	}{
		"OtherRegion":    {keys, "SIGV4_REGION", "us-east-2", "aps:QueryMetrics"},
		"NoRegion":       {keys, "SIGV4_REGION", "hunter2 west", "PROMETHEUS_SIGV4_REGION must be"},
		"Token":          {keys, "BEARER_TOKEN", "hunter2", "PROMETHEUS_SIGV4_REGION is set; remove"},
		"Header":         {keys, "HEADERS", "Authorization: hunter2", "PROMETHEUS_SIGV4_REGION is set; remove"},
		"NoCredentials":  {nil, "HEADERS", "", "give the pod's ServiceAccount a role"},
		"UnknownProfile": {map[string]string{"AWS_PROFILE": "absent"}, "HEADERS", "", "cannot read the AWS configuration"},
		"Process":        {map[string]string{"AWS_CONFIG_FILE": process}, "HEADERS", "", "credential_process failed"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			awstest.Setenv(t, tc.aws)
			env := workspace(t, http.MethodPost)
			env["PROMETHEUS_"+tc.variable] = tc.value
			_, err := fetch(t, env)
			if got := fmt.Sprint(err); !strings.Contains(got, tc.want) || strings.Contains(got, "hunter2") {
				t.Errorf("got error %v, want %q and no secret", err, tc.want)
			}
		})
	}
}
