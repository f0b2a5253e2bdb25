package focusfile

import (
	"bufio"
	"encoding/csv"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/provider-finops/provider-finops/internal/testkit/fuzztest"
)

func FuzzRecordsAgreeWithEncodingCSV(f *testing.F) {
	fuzztest.Add(f, testBill)
	fuzztest.Add(f, "a,\"b\"\"\",,\"\"\n\"c\nd\",\"\"\"\"\n\n\"e,\",f,")
	fuzztest.Add(f, "a\"b,\"c\nd\"e\",\"\n")
	f.Fuzz(func(t *testing.T, text string) {
		text = strings.ReplaceAll(text, "\r", "") // encoding/csv also removes them within values.
		reference := csv.NewReader(strings.NewReader(text))
		reference.FieldsPerRecord = -1
		want, wantErr := reference.ReadAll()

		r := &recordReader{in: bufio.NewReaderSize(strings.NewReader(text), 16), separator: ',', lineEnd: '\n'}
		var got [][]string
		err := r.next()
		for ; err == nil; err = r.next() {
			got = append(got, r.all())
		}
		if errors.Is(err, io.EOF) != (wantErr == nil) {
			t.Fatalf("got %v, want %v", err, wantErr)
		}
		blank := func(record []string) bool { return len(record) == 1 && record[0] == "" }
		if diff := cmp.Diff(slices.DeleteFunc(want, blank), slices.DeleteFunc(got, blank), cmpopts.EquateEmpty()); wantErr == nil && diff != "" {
			t.Errorf("-want, +got:\n%s", diff)
		}
	})
}
