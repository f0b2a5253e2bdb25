package version

import (
	"cmp"
	"strconv"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/testkit/fuzztest"
)

func mustParse(t *testing.T, text string) Version {
	t.Helper()
	v, err := Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func TestParse(t *testing.T) {
	const largest, tooLarge = "18446744073709551615", "18446744073709551616" // 2^64-1 and 2^64.
	longest := "1-" + strings.Repeat("a", 126)
	for _, text := range []string{"0", "v1.2", "1.2.3-0a.1+001", "1.2." + largest, "1-" + largest, "1+" + tooLarge, longest} {
		if got := mustParse(t, text).String(); got != text {
			t.Errorf("Parse(%q) = %q", text, got)
		}
	}
	for want, texts := range map[string][]string{
		"such as 1.2.3":  {"", "latest", "V1", "01", "1.2.3.4", "1-01", "1+", " 1", "1\n", "^1"},
		"64 bits":        {tooLarge, "1." + tooLarge, "1.2." + tooLarge, "1-rc." + tooLarge},
		"128 characters": {longest + "a"},
	} {
		for _, text := range texts {
			if _, err := Parse(text); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("Parse(%q): error %v, want %q", text, err, want)
			}
		}
	}
}

// The versions are listed from most to least preferred, and every pair is compared.
func TestBestFirst(t *testing.T) {
	order := strings.Fields(`10 2 1.0 1.0.0 v1.0.0 1+ci.10 1+ci.9 1+ci 1+a 1+99999999999999999999 1+10 1+009 1+9
		1-rc.1 1-beta.11 1-beta.2 1-beta 1-alpha.beta 1-alpha.1 1-alpha 0.9`)
	for i, a := range order {
		for j, b := range order {
			if got, want := BestFirst(mustParse(t, a), mustParse(t, b)), cmp.Compare(i, j); got != want {
				t.Errorf("BestFirst(%s, %s) = %d, want %d", a, b, got, want)
			}
		}
	}
}

// Only the identical version or a higher one counts as forward; another build does not.
func TestForward(t *testing.T) {
	for to, want := range map[string]bool{
		"1.2.3+a": true, "1.2.4-rc.1": true, "1.2.3+b": false, "1.2.3": false, "v1.2.3+a": false, "1.2.2": false,
	} {
		if got := Forward(mustParse(t, "1.2.3+a"), mustParse(t, to)); got != want {
			t.Errorf("Forward(1.2.3+a, %s) = %t", to, got)
		}
	}
}

func TestMatches(t *testing.T) {
	versions := strings.Fields("1.15.0-rc.1 1.16.0-rc.1 1.16.0 1.16.7+a 2.0.0-rc.1 2.0.0")
	for text, want := range map[string]string{
		"^1.15.0":             "1.16.0 1.16.7+a",
		">=1.15.0 <2.0.0":     "1.16.0 1.16.7+a",
		"^1.15.0-0":           "1.15.0-rc.1 1.16.0-rc.1 1.16.0 1.16.7+a",
		">=1.15.0-0 <2.0.0":   "1.15.0-rc.1 1.16.0-rc.1 1.16.0 1.16.7+a 2.0.0-rc.1",
		">=1.15.0-0 <2.0.0-0": "1.15.0-rc.1 1.16.0-rc.1 1.16.0 1.16.7+a",
		"*":                   "1.16.0 1.16.7+a 2.0.0",
		"1.16.1 - 2":          "1.16.7+a 2.0.0",
		"=>2":                 "2.0.0",
		"1.16":                "1.16.0",
		" = v1.16 ":           "1.16.0",
		"1.16.7+a":            "1.16.7+a",
		"1.16.7":              "",
		"2-rc.1":              "2.0.0-rc.1",
	} {
		r, err := ParseRequirement(text)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, v := range versions {
			if r.Matches(mustParse(t, v)) {
				got = append(got, v)
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%q matches %v, want %s", text, got, want)
		}
	}
}

func TestInvalidRequirements(t *testing.T) {
	longest := strings.Repeat(">=1 ", 64) // 256 characters.
	if _, err := ParseRequirement(longest); err != nil {
		t.Error(err)
	}
	for _, text := range []string{"", " ", "=", "latest", "^1 ||", "18446744073709551616", "^18446744073709551616", longest + "*"} {
		if r, err := ParseRequirement(text); err == nil || r.Matches(mustParse(t, "0")) {
			t.Errorf("ParseRequirement(%q) = %v, %v, want an error and no match", text, r, err)
		}
	}
}

// The library accepts 32 groups.
func TestManyAlternatives(t *testing.T) {
	groups := make([]string, 40)
	for i := range groups {
		groups[i] = strconv.Itoa(i + 1)
	}
	text := strings.Join(groups, "||") + " || 50 - 52 || >=60-0 <61"
	r, err := ParseRequirement(text)
	if err != nil {
		t.Fatal(err)
	}
	for tag, want := range map[string]bool{
		"1": true, "33.1": true, "40": true, "41": false, "51": true, "53": false, "60.1-rc.1": true, "40.1-rc.1": false,
	} {
		if got := r.Matches(mustParse(t, tag)); got != want {
			t.Errorf("Matches(%s) = %t", tag, got)
		}
		if got, err := SemverCompare(text, tag); err != nil || got != want {
			t.Errorf("SemverCompare(%s) = %t, %v", tag, got, err)
		}
	}
	if !r.ExcludesAsPrerelease(mustParse(t, "40.1-rc.1")) {
		t.Error("40.1-rc.1 is not excluded as a prerelease")
	}
	for _, invalid := range []string{text + " ||", text + " || latest"} {
		if _, err := ParseRequirement(invalid); err == nil {
			t.Errorf("ParseRequirement(%q) succeeded", invalid)
		}
	}
}

// The library accepts 256 bytes.
func TestSemverOfALongVersion(t *testing.T) {
	long := strings.Repeat("a-b.", 70) + "1"
	for _, want := range []struct{ text, prerelease, metadata string }{
		{"v1.2.3-" + long, long, ""}, {"1.2.3+" + long, "", long}, {"1.2.3-rc.1+" + long, "rc.1", long},
	} {
		v, err := Semver(want.text)
		if err != nil || v.Minor() != 2 || v.Prerelease() != want.prerelease || v.Metadata() != want.metadata || v.Original() != want.text {
			t.Errorf("Semver(%q) = %v, %v", want.text, v, err)
		}
	}
	for _, text := range []string{long, "1-+" + long, "1-" + long + "+", "1-01." + long, "1+" + long + "+1"} {
		if _, err := Semver(text); err == nil {
			t.Errorf("Semver(%q) succeeded", text)
		}
	}
}

func FuzzRequirement(f *testing.F) {
	for _, text := range []string{"^1.2", "v1.2+b.01", "=1", ">=1-0, <2 || 3.x", "1 - 2"} {
		fuzztest.Add(f, text, "1.2.0+b.1")
	}
	f.Fuzz(func(t *testing.T, text, tag string) {
		r, requirementErr := ParseRequirement(text)
		v, err := Parse(tag)
		if err != nil || requirementErr != nil {
			return
		}
		if pin, err := ParseRequirement(tag); err != nil || !pin.Matches(v) {
			t.Errorf("%q does not match itself: %v", tag, err)
		}
		if again, err := ParseRequirement(r.String()); err != nil || again.Matches(v) != r.Matches(v) {
			t.Errorf("%q changes when it is printed and parsed: %v", text, err)
		}
		if pin, ok := r.Exact(); ok && pin.String() != tag {
			if c := BestFirst(pin, v); c == 0 || c != -BestFirst(v, pin) || Forward(pin, v) && Forward(v, pin) {
				t.Errorf("%s and %s are not strictly ordered", pin, v)
			}
		}
	})
}
