package values

import (
	"fmt"
	"slices"
	"strconv"
	"text/template"
	"text/template/parse"
	"unsafe"
)

const (
	maxIterations = 100_000
	maxOperands   = 300_000
	maxVariables  = 1000
	// maxCalls and maxNesting together bound the stack.
	maxCalls   = 1000
	maxNesting = 32
)

// budget counts the work of one execution of an untrusted Go template, to stop it at
// the limits above. An operand is a leaf of the parse tree, such as an argument.
type budget struct {
	iterations, calls, operands, bytes int
	// mutable has the dicts that set and unset may change.
	mutable map[unsafe.Pointer]bool
}

// instrument inserts a counting call at the start of every template and loop body.
// text/template has no other way to interrupt an execution that writes nothing.
func (b *budget) instrument(root *template.Template) error {
	// Added after parsing, so that a template cannot call them itself.
	root.Funcs(template.FuncMap{
		"countIteration": b.counter(&b.iterations, maxIterations, "loop iterations"),
		"countCall":      b.counter(&b.calls, maxCalls, "template calls"),
	})
	for _, t := range root.Templates() {
		if err := prependCounter(t.Root, "countCall", 0); err != nil {
			return err
		}
	}
	return nil
}

func (b *budget) counter(count *int, limit int, unit string) func(int) (string, error) {
	return func(operands int) (string, error) {
		*count++
		if *count > limit {
			return "", fmt.Errorf("exceeded the limit of %d %s", limit, unit)
		}
		b.operands += operands
		if b.operands > maxOperands {
			return "", fmt.Errorf("exceeded the limit of %d evaluated operands", maxOperands)
		}
		return "", nil
	}
}

func prependCounter(body *parse.ListNode, function string, depth int) error {
	operands, err := countOperands(body, depth)
	if err != nil {
		return err
	}
	call := &parse.CommandNode{Args: []parse.Node{
		parse.NewIdentifier(function),
		&parse.NumberNode{IsInt: true, Int64: int64(operands), Text: strconv.Itoa(operands)},
	}}
	body.Nodes = slices.Insert(body.Nodes, 0, parse.Node(&parse.ActionNode{Pipe: &parse.PipeNode{Cmds: []*parse.CommandNode{call}}}))
	return nil
}

// countOperands counts the leaves below node. Loop bodies get their own counter.
func countOperands(node parse.Node, depth int) (int, error) {
	if _, list := node.(*parse.ListNode); list {
		depth++
	}
	if depth > maxNesting {
		return 0, fmt.Errorf("the template exceeds the limit of %d nesting levels", maxNesting)
	}
	if loop, ok := node.(*parse.RangeNode); ok {
		if err := prependCounter(loop.List, "countIteration", depth); err != nil {
			return 0, err
		}
	}
	total := 0
	for _, child := range children(node) {
		operands, err := countOperands(child, depth)
		if err != nil {
			return 0, err
		}
		total += operands
	}
	return max(total, 1), nil
}

func children(node parse.Node) (nodes []parse.Node) {
	switch n := node.(type) {
	case *parse.ListNode:
		if n != nil {
			return n.Nodes
		}
	case *parse.PipeNode:
		if n != nil {
			for _, command := range n.Cmds {
				nodes = append(nodes, command.Args...)
			}
		}
	case *parse.ActionNode:
		return []parse.Node{n.Pipe}
	case *parse.TemplateNode:
		return []parse.Node{n.Pipe}
	case *parse.ChainNode:
		return []parse.Node{n.Node}
	case *parse.IfNode:
		return []parse.Node{n.Pipe, n.List, n.ElseList}
	case *parse.WithNode:
		return []parse.Node{n.Pipe, n.List, n.ElseList}
	case *parse.RangeNode:
		return []parse.Node{n.Pipe, n.ElseList}
	}
	return nodes
}
