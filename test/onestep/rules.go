package main

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
)

const (
	hiddenStep      = "the init statement is a step of its own: move it to the line before the if or switch"
	tupleAssignment = "several assignments in one statement: write one per line"
)

type finding struct {
	position token.Position
	message  string
}

func checkFile(files *token.FileSet, file *ast.File) []finding {
	var findings []finding
	report := func(node ast.Node, message string) {
		findings = append(findings, finding{files.Position(node.Pos()), message})
	}
	// A for clause has room for only one statement.
	inForClause := map[ast.Stmt]bool{}

	for node := range ast.Preorder(file) {
		switch node := node.(type) {
		case *ast.ForStmt:
			inForClause[node.Init] = true
			inForClause[node.Post] = true
		case *ast.IfStmt:
			if hidesStep(node.Init, node.Cond) {
				report(node.Init, hiddenStep)
			}
		case *ast.SwitchStmt:
			if hidesStep(node.Init, switchConditions(node)...) {
				report(node.Init, hiddenStep)
			}
		case *ast.TypeSwitchStmt:
			if hidesStep(node.Init, node.Assign) {
				report(node.Init, hiddenStep)
			}
		case *ast.AssignStmt:
			if len(node.Rhs) > 1 && !inForClause[node] && !isSwap(node) {
				report(node, tupleAssignment)
			}
		}
	}
	return findings
}

// hidesStep reports whether init does anything but assign a value that one of
// the conditions reads. A compound assignment such as x -= y always does.
func hidesStep(init ast.Stmt, conditions ...ast.Node) bool {
	if init == nil {
		return false
	}
	assignment, ok := init.(*ast.AssignStmt)
	if !ok || (assignment.Tok != token.ASSIGN && assignment.Tok != token.DEFINE) {
		return true
	}
	targets := texts(assignment.Lhs)
	return !slices.ContainsFunc(conditions, func(condition ast.Node) bool { return reads(condition, targets) })
}

// reads reports whether node contains one of the expressions in targets.
func reads(node ast.Node, targets []string) bool {
	// The name after a dot is not the variable of the same name.
	selected := map[ast.Expr]bool{}
	for child := range ast.Preorder(node) {
		if selector, ok := child.(*ast.SelectorExpr); ok {
			selected[selector.Sel] = true
		}
		expr, ok := child.(ast.Expr)
		if ok && !selected[expr] && slices.Contains(targets, types.ExprString(expr)) {
			return true
		}
	}
	return false
}

// switchConditions returns the tag, if any, and the expressions of all cases.
func switchConditions(s *ast.SwitchStmt) []ast.Node {
	var conditions []ast.Node
	if s.Tag != nil {
		conditions = append(conditions, s.Tag)
	}
	for _, statement := range s.Body.List {
		clause, ok := statement.(*ast.CaseClause)
		if !ok {
			continue
		}
		for _, expr := range clause.List {
			conditions = append(conditions, expr)
		}
	}
	return conditions
}

// isSwap reports whether an assignment has the form a, b = b, a.
func isSwap(assignment *ast.AssignStmt) bool {
	if assignment.Tok != token.ASSIGN || len(assignment.Lhs) != 2 {
		return false
	}
	values := texts(assignment.Rhs)
	slices.Reverse(values)
	return slices.Equal(texts(assignment.Lhs), values)
}

func texts(exprs []ast.Expr) []string {
	var out []string
	for _, expr := range exprs {
		out = append(out, types.ExprString(expr))
	}
	return out
}
