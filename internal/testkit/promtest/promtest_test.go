package promtest

import (
	"encoding/json"
	"net/http"
	"net/url"
	"strconv"
	"testing"
	"time"
)

func TestServer(t *testing.T) {
	past := time.Date(2020, 2, 1, 0, 0, 0, 0, time.UTC)
	future := time.Date(2041, 3, 1, 0, 0, 0, 0, time.UTC)
	end := future.AddDate(0, 1, 0)
	s := Start(t)
	s.Load(t, Series{Name: "month", Labels: map[string]string{"Zone": "a"}, Samples: Linear(future, end, time.Minute, 0, 2)})
	s.Load(t, Series{Name: "old", Samples: append(Constant(past, past.Add(time.Hour), time.Minute, 3), Stale(past.Add(61*time.Minute)))})
	s.Load(t, Series{Name: "old", Samples: []Sample{{Time: past.Add(90 * time.Second), Value: 7}}})
	var many []Series
	for i := range 2000 {
		many = append(many, Series{Name: "many", Labels: map[string]string{"pod": strconv.Itoa(i)}, Samples: Constant(past, past.Add(time.Hour), time.Minute, 1)})
	}
	s.Load(t, many...)

	cases := map[string]struct {
		query string
		at    time.Time
		want  string
	}{
		"FutureMonth":     {query: `month{Zone="a"}`, at: end, want: "89280"},
		"LateSample":      {query: "sum_over_time(old[2h])", at: past.Add(time.Hour), want: "190"},
		"Stale":           {query: "absent(old)", at: past.Add(62 * time.Minute), want: "1"},
		"SeveralRequests": {query: "sum(sum_over_time(many[2h]))", at: past.Add(time.Hour), want: "122000"},
	}
	check := func(when string) {
		for name, tc := range cases {
			if got, err := query(s, tc.query, tc.at); err != nil || got != tc.want {
				t.Errorf("%s, %s: got %q, %v, want %s", when, name, got, err, tc.want)
			}
		}
	}
	check("after loading")
	s.Stop()
	if _, err := query(s, "1", past); err == nil {
		t.Error("a stopped server answered")
	}
	s.Restart(t)
	check("after a restart")
}

func query(s *Server, expression string, at time.Time) (any, error) {
	response, err := http.Get(s.URL + "/api/v1/query?" + url.Values{"query": {expression}, "time": {at.Format(time.RFC3339)}}.Encode())
	if err != nil {
		return "", err
	}
	defer func() { _ = response.Body.Close() }()
	var body struct {
		Data struct {
			Result []struct {
				Value [2]any `json:"value"`
			} `json:"result"`
		} `json:"data"`
	}
	if err := json.NewDecoder(response.Body).Decode(&body); err != nil || len(body.Data.Result) != 1 {
		return "", err
	}
	return body.Data.Result[0].Value[1], nil
}
