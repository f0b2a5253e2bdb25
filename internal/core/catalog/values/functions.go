package values

import (
	"errors"
	"fmt"
	"iter"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"text/template"
	"unsafe"

	sprig "github.com/go-task/slim-sprig/v3"

	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/core/catalog/version"
)

// maxArgumentBytes limits the total size of all function arguments and results.
const maxArgumentBytes = 8 << 20

// sprigFunctions are the Sprig functions that untrusted templates may call, with their
// "must" variants. They are deterministic. Each takes linear time and returns at most a
// small multiple of its input, or else work and growth predict its cost.
var sprigFunctions = strings.Fields(`
	trunc trim upper lower title substr repeat trimAll trimSuffix trimPrefix contains hasPrefix hasSuffix
	quote squote cat indent nindent replace sha256sum toString toStrings atoi int int64 float64
	splitList join add add1 sub div mod mul max min default empty coalesce all any compact ternary
	toJson toRawJson kindOf kindIs base dir clean ext b64enc b64dec
	list dict get hasKey pick omit append prepend first rest last initial reverse concat dig fail
	trimall plural sha1sum adler32sum toDecimal split splitn until untilStep seq biggest maxf minf ceil floor round
	sortAlpha fromJson toPrettyJson typeOf typeIs typeIsLike deepEqual isAbs b32enc b32dec
	tuple set unset pluck push uniq without has mustSlice chunk urlParse urlJoin
	regexMatch regexFind regexFindAll regexReplaceAll regexReplaceAllLiteral regexSplit regexQuoteMeta`)

// unsafeVerbPattern matches a printf verb that prints an address, reuses an argument
// or has a width above 99.
var unsafeVerbPattern = regexp.MustCompile(`%[-+# .\d]*([p*\[]|\d{3})`)

func (b *budget) functions() template.FuncMap {
	b.mutable = map[unsafe.Pointer]bool{}
	all := sprig.TxtFuncMap()
	functions := template.FuncMap{
		"toJSON": all["mustToJson"], "parseRef": ocm.ParseImage,
		"keys": sortedKeys, "values": sortedValues, "semver": version.Semver, "semverCompare": version.SemverCompare,
		// Built-in functions that allocate are redefined so that they are counted.
		"print": fmt.Sprint, "println": fmt.Sprintln, "printf": printf,
		"html": template.HTMLEscaper, "js": template.JSEscaper, "urlquery": template.URLQueryEscaper,
	}
	for name, function := range all {
		if slices.Contains(sprigFunctions, name) || slices.Contains(sprigFunctions, plainName(name)) {
			functions[name] = function
		}
	}
	for name, function := range functions {
		functions[name] = b.counted(plainName(name), reflect.ValueOf(function))
	}
	functions["index"] = index
	return functions
}

// counted wraps a function with size checks. They panic, because the signature may
// have no error; text/template returns the panic as an error.
func (b *budget) counted(name string, function reflect.Value) any {
	call := function.Call
	if function.Type().IsVariadic() {
		call = function.CallSlice
	}
	return reflect.MakeFunc(function.Type(), func(args []reflect.Value) []reflect.Value {
		for _, arg := range args {
			b.addSize(arg)
		}
		if count, size := growth(name, args); size > 0 && count > MaxBytes/size {
			panic(errTooLong)
		}
		b.spend(int(min(work(name, args)/stepsPerByte, maxArgumentBytes)))
		b.checkMutation(name, args)
		results := call(args)
		if results[0].Kind() == reflect.String && results[0].Len() > MaxBytes {
			panic(errTooLong)
		}
		b.addSize(results[0])
		b.trackDicts(name, results[0])
		return results
	}).Interface()
}

func (b *budget) addSize(value reflect.Value) {
	size := 32 // Allows for the value's header and for printf's padding.
	if value.Kind() == reflect.String {
		size += value.Len()
	}
	b.spend(size)
	for part := range parts(value) {
		b.addSize(part)
	}
}

func (b *budget) spend(bytes int) {
	b.bytes += bytes
	if b.bytes > maxArgumentBytes {
		panic(fmt.Errorf("function arguments and work exceed the limit of %d bytes in total", maxArgumentBytes))
	}
}

// parts yields the values that a value contains directly, with the keys of a map.
func parts(value reflect.Value) iter.Seq[reflect.Value] {
	return func(yield func(reflect.Value) bool) {
		switch value.Kind() { //nolint:exhaustive // Other kinds contain nothing.
		case reflect.Interface, reflect.Pointer:
			yield(value.Elem())
		case reflect.Slice, reflect.Map:
			for key, item := range value.Seq2() {
				if value.Kind() == reflect.Map && !yield(key) || !yield(item) {
					return
				}
			}
		case reflect.Struct:
			for _, field := range value.Fields() {
				if !yield(field) {
					return
				}
			}
		}
	}
}

// sortedKeys and sortedValues replace Sprig's functions, whose order is random.
func sortedKeys(dicts ...map[string]any) []string {
	keys := []string{}
	for _, dict := range dicts {
		keys = append(keys, slices.Sorted(maps.Keys(dict))...)
	}
	return keys
}

func sortedValues(dict map[string]any) []any {
	items := []any{}
	for _, key := range sortedKeys(dict) {
		items = append(items, dict[key])
	}
	return items
}

func printf(format string, args ...any) (string, error) {
	if unsafeVerbPattern.MatchString(format) {
		return "", errors.New("addresses, argument indexes and widths above the limit of 99 are not supported")
	}
	return fmt.Sprintf(format, args...), nil
}

// index replaces the built-in function, which ignores missingkey=error and would turn
// a misspelled resource name into an empty image reference.
func index(collection any, keys ...any) (any, error) {
	for _, key := range keys {
		var item reflect.Value
		from := reflect.ValueOf(collection)
		at := reflect.ValueOf(key)
		switch {
		case from.Kind() == reflect.Map && at.Kind() == reflect.String:
			item = from.MapIndex(reflect.ValueOf(at.String()))
		case from.Kind() == reflect.Slice && at.CanInt() && at.Int() >= 0 && at.Int() < int64(from.Len()):
			item = from.Index(int(at.Int()))
		}
		if !item.IsValid() {
			return nil, fmt.Errorf("no entry for key %v", key)
		}
		collection = item.Interface()
	}
	return collection, nil
}
