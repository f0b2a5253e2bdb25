package focusfile

import (
	"bytes"
	"encoding/binary"
	"encoding/csv"
	"encoding/json"
	"math"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/deprecated"

	"github.com/provider-finops/provider-finops/internal/testkit/fuzztest"
)

type textColumns struct {
	ServiceName     string `parquet:"ServiceName,dict"`
	ServiceCategory string `parquet:"ServiceCategory"`
	ChargeCategory  string `parquet:"ChargeCategory,optional"`
	BillingCurrency string `parquet:"BillingCurrency"`
	Unread          []int  `parquet:"x_Unread,list"`
}

// awsRow has doubles and a map, and azureRow has decimals, INT96 and JSON.
type (
	awsRow struct {
		textColumns

		Period time.Time         `parquet:"BillingPeriodStart,timestamp(millisecond)"`
		Start  time.Time         `parquet:"ChargePeriodStart,timestamp(microsecond)"`
		End    time.Time         `parquet:"ChargePeriodEnd,timestamp(nanosecond)"`
		Cost   float64           `parquet:"BilledCost"`
		Tags   map[string]string `parquet:"Tags,optional"`
	}
	azureRow struct {
		textColumns

		Period int32            `parquet:"BillingPeriodStart,date"`
		Start  deprecated.Int96 `parquet:"ChargePeriodStart"`
		End    string           `parquet:"ChargePeriodEnd"`
		Cost   [16]byte         `parquet:"BilledCost,decimal(11:38)"`
		Tags   string           `parquet:"Tags"`
	}
)

// parquetBills returns the rows of testBill.
func parquetBills() (aws []awsRow, azure []azureRow) {
	records, _ := csv.NewReader(strings.NewReader(testBill)).ReadAll()
	for _, r := range records[1:] {
		a := awsRow{textColumns: textColumns{r[3], r[4], r[5], r[6], []int{1, 2}}}
		a.Period, _ = time.Parse(time.DateTime, r[0])
		a.Start, _ = time.Parse(time.DateTime, r[1])
		a.End, _ = time.Parse(time.DateTime, r[2])
		a.Cost, _ = strconv.ParseFloat(r[7], 64)
		_ = json.Unmarshal([]byte(r[9]), &a.Tags) // NULL leaves none.
		aws = append(aws, a)

		z := azureRow{textColumns: a.textColumns, Period: int32(a.Period.Unix() / 86400), End: r[2], Tags: r[9]}
		nanoseconds := a.Start.Unix() % 86400 * 1e9
		z.Start = deprecated.Int96{uint32(nanoseconds), uint32(nanoseconds >> 32), uint32(a.Start.Unix()/86400 + 2440588)}
		units, _ := strconv.ParseInt(strings.Replace(r[7], ".", "", 1), 10, 64)
		binary.BigEndian.PutUint64(z.Cost[:8], uint64(units>>63))
		binary.BigEndian.PutUint64(z.Cost[8:], uint64(units))
		azure = append(azure, z)
	}
	return aws, azure
}

func writeParquet[T any](t testing.TB, rows []T, options ...parquet.WriterOption) []byte {
	var out bytes.Buffer
	if err := parquet.Write(&out, rows, options...); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

func readParquet(file []byte) (Bill, error) {
	return ReadParquet(bytes.NewReader(file), int64(len(file)), testOptions)
}

func TestParquetGivesTheSumsOfCSV(t *testing.T) {
	aws, azure := parquetBills()
	want := mustRead(t, testBill, testOptions).Digest()
	for name, file := range map[string][]byte{
		"Doubles":   writeParquet(t, aws, parquet.Compression(&parquet.Snappy)),
		"RowGroups": writeParquet(t, aws, parquet.MaxRowsPerRowGroup(2), parquet.DataPageVersion(1), parquet.PageBufferSize(8)),
		"Decimals":  writeParquet(t, azure, parquet.Compression(&parquet.Zstd)),
	} {
		got, err := readParquet(file)
		if diff := cmp.Diff(testSums, describe(got)); err != nil || diff != "" || got.Digest() != want {
			t.Errorf("%s: %v; digest %d, want %d; -want, +got:\n%s", name, err, got.Digest(), want, diff)
		}
	}
}

func TestParquetErrors(t *testing.T) {
	aws, _ := parquetBills()
	whole := writeParquet(t, aws)
	aws[4].Cost = math.NaN()
	for want, file := range map[string][]byte{
		"the Parquet file is truncated":                whole[:len(whole)-1],
		"more than 32 MiB of metadata":                 []byte("PAR1\xff\xff\xff\x7fPAR1"),
		`row 5: BilledCost: "NaN" is not an amount`:    writeParquet(t, aws, parquet.MaxRowsPerRowGroup(2)),
		"the file has no column BillingPeriodStart":    writeParquet(t, []textColumns{{}}),
		"column Tags: it is neither a plain value nor": writeParquet(t, []struct{ Tags []string }{{}}),
	} {
		if _, err := readParquet(file); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func FuzzReadParquet(f *testing.F) {
	aws, azure := parquetBills()
	fuzztest.Add(f, writeParquet(f, aws))
	fuzztest.Add(f, writeParquet(f, azure, parquet.Compression(&parquet.Snappy)))
	f.Fuzz(func(t *testing.T, file []byte) {
		if b, err := readParquet(file); err == nil {
			checkStorable(t, b)
		}
	})
}
