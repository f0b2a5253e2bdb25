package statement

import (
	"testing"
	"time"
)

func TestNumberPrefix(t *testing.T) {
	for _, c := range [][3]string{
		{"", "default", "default-000007"},
		{"", "eu", "eu-000007"},
		{"INV", "default", "INV-000007"},
		{"INV-", "default", "INV-000007"},
		{"INV", "eu", "INV-eu-000007"},
		{"2027/", "eu", "2027/eu-000007"},
		{"A1", "default", "A1-000007"},
	} {
		if got := Number(c[0], c[1], 7); got != c[2] {
			t.Errorf("got %s, want %s", got, c[2])
		}
	}
}

func TestGrouped(t *testing.T) {
	for number, want := range map[string]string{"0": "0", "-123": "-123", "-123456.7891": "-123,456.7891", "1234567": "1,234,567", "999.50": "999.50"} {
		if got := Grouped(number); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestDates(t *testing.T) {
	end := time.Date(2027, time.March, 1, 0, 0, 0, 0, time.UTC)
	for days, want := range map[int]string{1: "28 Feb 2027", 28: "1–28 Feb 2027", 29: "31 Jan – 28 Feb 2027", 90: "1 Dec 2026 – 28 Feb 2027"} {
		if got := Dates(end.AddDate(0, 0, -days), end); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
