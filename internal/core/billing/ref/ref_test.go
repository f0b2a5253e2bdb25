package ref

import (
	"slices"
	"strconv"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestPath(t *testing.T) {
	cases := map[string]struct {
		reason string
		keys   []Key
		want   string
	}{
		"Empty": {
			reason: "An empty path is an empty string.",
		},
		"Cycle": {
			reason: "Repeated keys are kept.",
			keys:   []Key{{"a", "x"}, {"b", "y"}, {"a", "x"}},
			want:   "a/x -> b/y -> a/x",
		},
		"LongestUnabridged": {
			reason: "Eliding a single key would not shorten the message.",
			keys:   walk(17),
			want:   "n/0 -> n/1 -> n/2 -> n/3 -> n/4 -> n/5 -> n/6 -> n/7 -> n/8 -> n/9 -> n/10 -> n/11 -> n/12 -> n/13 -> n/14 -> n/15 -> n/16",
		},
		"Long": {
			reason: "The middle of a long path is elided.",
			keys:   walk(10_000),
			want:   "n/0 -> n/1 -> n/2 -> n/3 -> n/4 -> n/5 -> n/6 -> n/7 -> n/8 -> n/9 -> n/10 -> n/11 -> (9984 more) -> n/9996 -> n/9997 -> n/9998 -> n/9999",
		},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tc.want, Path(tc.keys)); diff != "" {
				t.Errorf("%s\nPath(...): -want +got:\n%s", tc.reason, diff)
			}
		})
	}
}

func walk(length int) []Key {
	keys := make([]Key, 0, length)
	for i := range length {
		keys = append(keys, Key{"n", strconv.Itoa(i)})
	}
	return keys
}

func TestCompare(t *testing.T) {
	keys := []Key{{"b", "a"}, {"a", "b"}, {"a", "a"}}
	slices.SortFunc(keys, Compare)

	want := []Key{{"a", "a"}, {"a", "b"}, {"b", "a"}}
	if diff := cmp.Diff(want, keys); diff != "" {
		t.Errorf("Compare(...) must order by namespace, then name: -want +got:\n%s", diff)
	}
}
