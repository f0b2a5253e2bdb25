package cloudimport

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// A File is an object in a bucket or a local file.
type File struct {
	Name     string // With slashes.
	Size     int64
	Modified time.Time // By the billing clock.
	Version  string    // Changes with the content.
	Written  int64     // Changes when it is written again. Unlike Modified, it ignores the clock's offset.

	Named bool // A user named the file itself, not its folder.
}

// monthFolder matches the folder of a billing month in the exports of AWS and of Azure.
var monthFolder = regexp.MustCompile(`(?i)(?:^|/)(?:billing_period=(\d{4})-(\d\d)|(\d{4})(\d\d)\d\d-\d{8})/`)

// A place is a name, split at its month's folder.
type place struct {
	root, rest string
	month      bill.Month // Zero without such a folder.
}

func placeOf(name string) place {
	at := monthFolder.FindStringSubmatchIndex(name)
	if at == nil {
		return place{}
	}
	month := monthFolder.ExpandString(nil, "${1}${3}-${2}${4}", name, at)
	return place{root: name[:at[0]], rest: name[at[1]:], month: bill.MonthNamed(string(month))}
}

func (f File) isManifest() bool { return strings.HasSuffix(strings.ToLower(f.Name), "manifest.json") }

// isData reports whether a file can be part of a bill. Exports also write schemas and markers.
func (f File) isData() bool {
	base := strings.ToLower(path.Base(f.Name))
	other := f.Size == 0 || strings.HasPrefix(base, ".") || strings.HasPrefix(base, "_") || base == "aws-programmatic-access-test-object" ||
		slices.Contains([]string{".json", ".yml", ".yaml", ".sql", ".md", ".pdf", ".crc", ".md5", ".sha256"}, path.Ext(base))
	return f.Named && !f.isManifest() || !other
}

// Fingerprint changes if any of the files does.
func Fingerprint(files []File) string {
	lines := make([]string, len(files))
	for i, f := range files {
		lines[i] = fmt.Sprintf("%q %d %q %d", f.Name, f.Size, f.Version, f.Written)
	}
	slices.Sort(lines)
	return shortHash(strings.Join(lines, "\n"))
}

func shortHash(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:12])
}

var numberedPart = regexp.MustCompile(`^(.*[-_])(0\d{3,})(\.[^/]*)$`)

// checkNumbers returns an *IncompleteError if the numbers of a folder's parts have a gap.
func checkNumbers(files []File) error {
	last := map[string]int{}
	for _, f := range slices.SortedFunc(slices.Values(files), func(a, b File) int { return cmp.Compare(a.Name, b.Name) }) {
		m := numberedPart.FindStringSubmatch(f.Name)
		if m == nil || f.Named {
			continue
		}
		n, _ := strconv.Atoi(m[2]) // Too large a number is no part's.
		series := m[1] + "*" + m[3]
		if previous, ok := last[series]; ok && previous < maxParts && n > previous+1 && n < maxParts {
			return incompletef("%s%0*d%s is missing", m[1], len(m[2]), previous+1, m[3])
		}
		last[series] = n
	}
	return nil
}

// maxParts tells the numbers of parts from other numbers in names.
const maxParts = 10_000

// An IncompleteError means that the cloud has not finished writing an export.
type IncompleteError struct{ Cause string }

func (e *IncompleteError) Error() string { return "the export is incomplete: " + e.Cause }

func incompletef(format string, args ...any) error {
	return &IncompleteError{Cause: fmt.Sprintf(format, args...)}
}
