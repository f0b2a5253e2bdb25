package pricelists

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/testkit/promtest"
)

const day = 24 * time.Hour

// A day has 719 + 717 + 719 + 179 thousand tokens, which cost 23.34.
func TestChurnOfTwoDaysClosesUnattended(t *testing.T) {
	const start = 28 * day
	bill(t, "tokens", month.From.Add(start), churn(start), "search 46.68 USD")
}

func TestConformanceChurnClosesUnattended(t *testing.T) {
	bill(t, "tokens", month.From, churn(0), "search 700.20 USD")
}

// churn returns the daily events of a gateway: the first pod of its StatefulSet restarts twice and
// misses a scrape, the second is scaled down at night, and a spot node with the same address is lost.
func churn(start time.Duration) func(*scraped) {
	const (
		first  = "instance=10.0.2.1:9090 pod=gateway-0"
		second = "instance=10.0.2.2:9090 pod=gateway-1"
		spot   = "instance=10.0.3.7:9090"
	)
	return func(s *scraped) {
		for midnight := start; midnight < 30*day; midnight += day {
			s.process(first, during(midnight, 12*time.Hour), 190, 0)
			s.process(first, span{midnight + 12*time.Hour + 2*time.Minute, midnight + day}, 59, 0)
			s.process(second, during(midnight+8*time.Hour, 12*time.Hour), 300, 0)
			s.process(spot, during(midnight+2*time.Hour, 3*time.Hour), 30, 8)
		}
	}
}

// process adds a gateway that counts 1,000 tokens between scrapes, which are a minute apart. The
// scrape with the index failed is lost, and the target stays listed for down minutes after the end.
func (s *scraped) process(target string, running span, failed, down int) {
	labels := func(pairs string) map[string]string {
		all := map[string]string{"job": "gateway"}
		for pair := range strings.FieldsSeq(target + " " + pairs) {
			name, value, _ := strings.Cut(pair, "=")
			all[name] = value
		}
		return all
	}
	first := month.From.Add(running.from + 30*time.Second)
	last := month.From.Add(running.to - 30*time.Second)
	removed := last.Add(time.Duration(down) * time.Minute)

	tokens := promtest.Linear(first, last, time.Minute, 0, 1000)
	tokens[failed] = promtest.Stale(tokens[failed].Time)
	tokens = append(tokens, promtest.Stale(last.Add(45*time.Second)))
	up := slices.Concat(promtest.Constant(first, last, time.Minute, 1), promtest.Constant(last.Add(time.Minute), removed, time.Minute, 0))
	up[failed].Value = 0
	up = append(up, promtest.Stale(removed.Add(45*time.Second)))
	unused := append(promtest.Constant(first, last, time.Minute, 0), promtest.Stale(last.Add(45*time.Second)))
	*s = append(*s,
		promtest.Series{Name: "gateway_input_tokens_total", Labels: labels("team=search model=large"), Samples: unused},
		promtest.Series{Name: "gateway_cached_tokens_total", Labels: labels("team=search model=large"), Samples: unused},
		promtest.Series{Name: "gateway_output_tokens_total", Labels: labels("team=search model=large"), Samples: tokens},
		promtest.Series{Name: "up", Labels: labels(""), Samples: up})
}
