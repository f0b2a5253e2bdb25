package warning

import (
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

func TestAlreadyBilledNamesNoOtherTenant(t *testing.T) {
	other := ref.Key{Namespace: "acme", Name: "plan"}
	for namespace, named := range map[string]bool{"acme": true, "umbrella": false} {
		got := AlreadyBilled(0, namespace, other, []string{"cpuHour"}).Message
		if strings.Contains(got, "acme") != named || strings.Contains(got, "plan") != named {
			t.Errorf("in namespace %s: %s", namespace, got)
		}
	}
}
