package values

import (
	"errors"
	"fmt"
	"reflect"
	"regexp/syntax"
	"slices"
	"strings"
)

const (
	maxPatternBytes = 1 << 10
	// stepsPerByte converts comparisons and matching steps to the unit of the budget.
	stepsPerByte = 16
	// maxBound keeps the loops of until, untilStep and seq from overflowing.
	maxBound = 1 << 40
)

// plainName returns the name of a function without Sprig's prefix "must".
func plainName(name string) string {
	if rest, ok := strings.CutPrefix(name, "must"); ok {
		return strings.ToLower(rest[:1]) + rest[1:]
	}
	return name
}

// growth returns how many copies of how many bytes a call would add to its input, at most.
func growth(name string, args []reflect.Value) (count, size int) {
	switch name {
	case "repeat":
		return int(args[0].Int()), args[1].Len()
	case "indent", "nindent":
		return int(args[0].Int()), strings.Count(args[1].String(), "\n") + 1
	case "replace":
		return strings.Count(args[2].String(), args[0].String()), args[1].Len()
	case "regexReplaceAll", "regexReplaceAllLiteral":
		return args[1].Len() + 1, args[2].Len()
	case "join":
		return length(args[1]) - 1, args[0].Len()
	case "toPrettyJson":
		nodes, depth := shape(args[0])
		return nodes, depth
	case "until", "untilStep", "seq":
		return sequenceLength(name, args), 1
	}
	return 0, 0
}

// length returns the number of items of a list, or 0 for anything else.
func length(value reflect.Value) int {
	if value.Kind() == reflect.Interface {
		value = value.Elem()
	}
	if value.Kind() != reflect.Slice {
		return 0
	}
	return value.Len()
}

// shape returns the number of values in a tree, and its height.
func shape(value reflect.Value) (nodes, depth int) {
	for part := range parts(value) {
		n, d := shape(part)
		nodes += n
		depth = max(depth, d)
	}
	return nodes + 1, depth + 1
}

func sequenceLength(name string, args []reflect.Value) int {
	var numbers []int64
	if name == "seq" {
		args = slices.Collect(parts(args[0]))
	}
	for _, arg := range args {
		if arg.Int() > maxBound || arg.Int() < -maxBound {
			return maxBound
		}
		numbers = append(numbers, arg.Int())
	}
	var start, stop, step int64
	switch {
	case len(numbers) == 1:
		stop = numbers[0]
	case len(numbers) == 2:
		start = numbers[0]
		stop = numbers[1]
	case len(numbers) == 3 && name == "seq":
		start = numbers[0]
		step = numbers[1]
		stop = numbers[2]
	case len(numbers) == 3:
		start = numbers[0]
		stop = numbers[1]
		step = numbers[2]
	}
	return int(max(stop-start, start-stop) / max(step, -step, 1))
}

// work returns the steps of a call whose time is not linear in its input, at most. It is a
// float because the products can exceed an integer.
func work(name string, args []reflect.Value) float64 {
	switch name {
	case "uniq":
		nodes, _ := shape(args[0])
		return float64(nodes) * float64(length(args[0]))
	case "without":
		nodes, _ := shape(args[0])
		return float64(nodes) * float64(length(args[1]))
	case "regexMatch", "regexFind":
		return matchingSteps(args[0].String(), float64(args[1].Len()))
	case "regexFindAll", "regexSplit", "regexReplaceAll", "regexReplaceAllLiteral":
		// Each match can read the rest of the text.
		n := float64(args[1].Len())
		return matchingSteps(args[0].String(), n*(n+1)/2)
	}
	return 0
}

// matchingSteps returns the cost of compiling a pattern and running it over some bytes.
func matchingSteps(pattern string, bytes float64) float64 {
	const compileSteps = 256 // Per instruction, and per byte of the pattern.
	if len(pattern) > maxPatternBytes {
		panic(fmt.Errorf("the pattern exceeds the limit of %d bytes", maxPatternBytes))
	}
	parsed, err := syntax.Parse(pattern, syntax.Perl)
	if err != nil {
		return compileSteps * float64(len(pattern)) // The function reports the error.
	}
	program, err := syntax.Compile(parsed.Simplify())
	if err != nil {
		panic(err)
	}
	// Each step copies the positions of the groups.
	size := float64(len(program.Inst) * (1 + program.NumCap/16))
	return size*(bytes+compileSteps) + compileSteps*float64(len(pattern))
}

var errSharedDict = errors.New("only a dict that the template created, and has not put into a list or another dict, can be modified")

// checkMutation lets set and unset change only a dict that nothing else contains. A
// container would otherwise grow after it was counted, or contain itself.
func (b *budget) checkMutation(name string, args []reflect.Value) {
	if name == "set" {
		b.share(args[2])
	}
	if (name == "set" || name == "unset") && !b.mutable[args[0].UnsafePointer()] {
		panic(errSharedDict)
	}
}

// trackDicts records the dict that a call created, and those that its result contains.
func (b *budget) trackDicts(name string, result reflect.Value) {
	if name == "dict" {
		b.mutable[result.UnsafePointer()] = true
	}
	if result.Kind() == reflect.Interface {
		result = result.Elem()
	}
	for part := range parts(result) {
		b.share(part)
	}
}

func (b *budget) share(value reflect.Value) {
	if value.Kind() == reflect.Map {
		delete(b.mutable, value.UnsafePointer())
	}
	for part := range parts(value) {
		b.share(part)
	}
}
