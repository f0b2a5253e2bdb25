package cloudimport

import (
	"fmt"
	"strings"
	"testing"
)

func TestScanTakesTheNewestCompleteVersion(t *testing.T) {
	const (
		data  = "focus/bill/data/billing_period=2027-01/"
		meta  = "focus/bill/metadata/billing_period=2027-01/"
		run1  = "2027-01-11T01:00:00.000Z-a/"
		run2  = "2027-01-12T01:00:00.000Z-b/"
		azure = "bill/20270101-20270131/"
	)
	a := csvOf("2027-01-10 a 1")
	b := csvOf("2027-01-10 b 2")
	later := csvOf("2027-01-10 a 1", "2027-01-11 a 4")
	aws := func(parts ...string) string {
		return `{"dataFiles": ["s3://bills/` + data + strings.Join(parts, `", "s3://bills/`+data) + `"]}`
	}
	blobs := func(run, submitted string, size, rows int) string {
		return fmt.Sprintf(`{"dataRowCount": %d, "runInfo": {"submittedTime": "%sT00:00:00.1032074Z"}, "blobs": [{"blobName": "elsewhere/%s%s/part_0_0001.csv", "byteCount": %d}]}`, rows, submitted, azure, run, size)
	}
	for name, tc := range map[string]struct {
		files []File
		want  []string
	}{
		"Overwrite": {[]File{
			memFile(data+"1.csv", "2027-01-11", a), memFile(data+"2.csv", "2027-01-11", ""), memFile(data+"stale.csv", "2027-01-10", b),
			memFile(meta+"bill-Manifest.json", "2027-01-11", aws("1.csv", "2.csv")), memFile(meta+"bill-Manifest-FOCUS.json", "2027-01-11", "{}"),
		}, []string{"2027-01: [2027-01=1]"}},
		"OverwriteUnderWay": {[]File{
			memFile(data+"1.csv", "2027-01-12", later), memFile(data+"2.csv", "2027-01-11", b), memFile(meta+"bill-Manifest.json", "2027-01-11", aws("1.csv", "2.csv")),
		}, []string{"the export is incomplete: " + data + "1.csv is newer than its manifest"}},
		"CreateNew": {[]File{
			memFile(data+run1+"1.csv", "2027-01-20", a), memFile(meta+run1+"bill-Manifest.json", "2027-01-20", aws(run1+"1.csv")),
			memFile(data+run2+"1.csv", "2027-01-13", later), memFile(meta+"bill-Manifest.json", "2027-01-12", aws(run2+"1.csv")),
			memFile("focus/bill/data/billing_period=2027-02/1.csv", "2027-02-02", b),
		}, []string{"2027-01: [2027-01=5]", "the export is incomplete: focus/bill/data/billing_period=2027-02 has no manifest yet"}},
		"PartMissing": {[]File{
			memFile(data+run1+"1.csv", "2027-01-11", a), memFile(meta+run1+"Manifest.json", "2027-01-11", aws(run1+"1.csv")),
			memFile(data+run2+"1.csv", "2027-01-12", later), memFile(meta+"Manifest.json", "2027-01-12", aws(run2+"1.csv", run2+"2.csv")),
		}, []string{"2027-01: [2027-01=1]", `the export is incomplete: ` + meta + `Manifest.json lists "s3://bills/` + data + run2 + `2.csv", which is missing`}},
		"AzureCopiedInAnotherOrder": {[]File{
			memFile(azure+"x/part_0_0001.csv", "2027-01-21", a), memFile(azure+"x/manifest.json", "2027-01-21", blobs("x", "2027-01-11", len(a), 1)),
			memFile(azure+"y/part_0_0001.csv", "2027-01-20", later), memFile(azure+"y/manifest.json", "2027-01-19", blobs("y", "2027-01-12", len(later), 2)),
		}, []string{"2027-01: [2027-01=5]"}},
		"AzureRowsMissing": {[]File{
			memFile(azure+"x/part_0_0001.csv", "2027-01-11", a), memFile(azure+"x/manifest.json", "2027-01-11", blobs("x", "2027-01-11", len(a), 2)),
		}, []string{"the export is incomplete: " + azure + "x/manifest.json says 2 rows, but its files have 1"}},
		"CopiedRunIsTruncated": {[]File{
			memFile("run/part_0_0001.csv", "2027-01-11", a), memFile("run/manifest.json", "2027-01-11", blobs("x", "2027-01-11", 999, 1)),
		}, []string{fmt.Sprintf("the export is incomplete: run/part_0_0001.csv has %d bytes, but its manifest says 999", len(a))}},
		"TwoExports": {[]File{
			memFile(meta+"Manifest.json", "2027-01-11", aws("1.csv")), memFile(azure+"x/manifest.json", "2027-01-11", blobs("x", "2027-01-11", 1, 1)),
		}, []string{meta + "Manifest.json and " + azure + "x/manifest.json belong to two exports: give each a source of its own"}},
		"Increments": {[]File{
			memFile("2027/01/10/1.csv", "2027-01-10", a), memFile("2027/01/11/2.csv", "2027-01-11", b), memFile("_SUCCESS", "2027-01-11", "x"),
			memFile("2027/02/02/3.csv", "2027-02-02", csvOf("2027-02-01 a 8", "2027-02-01 b 8", "2027-01-31 a 16")),
		}, []string{"2027-01: [2027-01=3]", "2027-02: [2027-01=16 2027-02=16]"}},
		"SeveralMonthsInAFile": {
			[]File{memFile("q1.csv", "2027-03", csvOf("2027-01-10 a 1", "2027-02-10 a 2"))}, []string{"2027-01: [2027-01=1]", "2027-02: [2027-02=2]"},
		},
		"DailyDumps": {[]File{memFile("11.csv", "2027-01-11", a), memFile("12.csv", "2027-01-12", later)}, []string{"2027-01: [2027-01=5]"}},
		"RunsWithoutManifests": {[]File{
			memFile("old/1.csv", "2027-01-11", a), memFile("old/2.csv", "2027-01-11", b),
			memFile("new/1.csv", "2027-01-12", later), memFile("new/2.csv", "2027-01-12", b),
		}, []string{"2027-01: [2027-01=7]"}},
		"OldFileCopiedLater": {
			[]File{memFile("copy.csv", "2027-01-20", a), memFile("12.csv", "2027-01-12", later)},
			[]string{"copy.csv and 12.csv look like two versions of 2027-01, and the newer file may be outdated or partial: keep only one"},
		},
		"Gap": {
			[]File{memFile("bill-00001.csv", "2027-01-11", a), memFile("bill-00003.csv", "2027-01-11", b)}, []string{"the export is incomplete: bill-00002.csv is missing"},
		},
		"UnreadablePart": {
			[]File{memFile("1.csv", "2027-01-11", a), memFile("2.csv", "2027-01-10", b+"2027-01-01,")},
			[]string{"2.csv: row 2 (line 3): the row has 2 columns, but the header has 9: the file may be truncated"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			var got []string
			for found := range (&Scan{Open: openMem}).Exports(t.Context(), tc.files) {
				if found.Export != nil {
					got = append(got, fmt.Sprint(found.Month, ": ", totals(found.Export.Bill)))
				}
				if found.Err != nil {
					got = append(got, found.Err.Error())
				}
			}
			want(t, got, tc.want...)
		})
	}
}
