package values

import (
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"strings"
	"text/template"

	sprig "github.com/go-task/slim-sprig/v3"

	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
)

// maxArgumentBytes limits the total size of all function arguments and results.
const maxArgumentBytes = 8 << 20

// sprigFunctions are the Sprig functions that untrusted templates may call. They are
// deterministic and do not modify their arguments. Each returns at most a small
// multiple of its input, or the function growth predicts its output size.
var sprigFunctions = strings.Fields(`
	trunc trim upper lower title substr repeat trimAll trimSuffix trimPrefix contains hasPrefix hasSuffix
	quote squote cat indent nindent replace sha256sum toString toStrings atoi int int64 float64
	splitList join add add1 sub div mod mul max min default empty coalesce all any compact ternary
	toJson toRawJson kindOf kindIs base dir clean ext b64enc b64dec
	list dict get hasKey pick omit append prepend first rest last initial reverse concat dig fail`)

// unsafeVerbPattern matches a printf verb that prints an address, reuses an argument
// or has a width above 99.
var unsafeVerbPattern = regexp.MustCompile(`%[-+# .\d]*([p*\[]|\d{3})`)

func (b *budget) functions() template.FuncMap {
	all := sprig.TxtFuncMap()
	functions := template.FuncMap{
		"toJSON": all["mustToJson"], "parseRef": ocm.ParseImage,
		// Built-in functions that allocate are redefined so that they are counted.
		"print": fmt.Sprint, "println": fmt.Sprintln, "printf": printf,
		"html": template.HTMLEscaper, "js": template.JSEscaper, "urlquery": template.URLQueryEscaper,
	}
	for _, name := range sprigFunctions {
		functions[name] = all[name]
	}
	for name, function := range functions {
		functions[name] = b.counted(name, reflect.ValueOf(function))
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
		results := call(args)
		if results[0].Kind() == reflect.String && results[0].Len() > MaxBytes {
			panic(errTooLong)
		}
		b.addSize(results[0])
		return results
	}).Interface()
}

// growth returns how many copies of how many bytes a call would add to its input.
func growth(name string, args []reflect.Value) (count, size int) {
	switch name {
	case "repeat":
		return int(args[0].Int()), args[1].Len()
	case "indent", "nindent":
		return int(args[0].Int()), strings.Count(args[1].String(), "\n") + 1
	case "replace":
		return strings.Count(args[2].String(), args[0].String()), args[1].Len()
	case "join":
		if list := args[1].Elem(); list.Kind() == reflect.Slice {
			return list.Len() - 1, args[0].Len()
		}
	}
	return 0, 0
}

func (b *budget) addSize(value reflect.Value) {
	b.bytes += 32         // Allows for the value's header and for printf's padding.
	switch value.Kind() { //nolint:exhaustive // Other kinds have a fixed size.
	case reflect.String:
		b.bytes += value.Len()
	case reflect.Interface:
		b.addSize(value.Elem())
	case reflect.Slice, reflect.Map:
		for key, item := range value.Seq2() {
			b.addSize(key)
			b.addSize(item)
		}
	case reflect.Struct:
		for _, field := range value.Fields() {
			b.addSize(field)
		}
	}
	if b.bytes > maxArgumentBytes {
		panic(fmt.Errorf("function arguments exceed the limit of %d bytes in total", maxArgumentBytes))
	}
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
		from, at := reflect.ValueOf(collection), reflect.ValueOf(key)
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
