package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"slices"
	"strings"
)

// hiddenStep is a first clause that does more than get the value which its statement tests.
type hiddenStep struct {
	line int
	text string

	// Offsets in the source: of the statement, of its keyword, and of what follows the clause. A
	// statement begins before its keyword if it has a label.
	start, keyword, test, end int

	afterElse bool
	byHand    bool
}

func (s hiddenStep) advice() string {
	if s.byHand {
		return ", and take care that it hides no other variable"
	}
	return "; make fmt does that"
}

// find returns the hidden steps of a file in the order of the source.
func find(name string, source []byte) ([]hiddenStep, error) {
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, name, source, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil || ast.IsGenerated(file) {
		return nil, err
	}
	offset := files.File(file.Pos()).Offset
	var steps []hiddenStep
	ast.PreorderStack(file, nil, func(node ast.Node, parents []ast.Node) bool {
		clause, tested, testStart := parts(node)
		if clause == nil || onlyGetsTheValue(clause, tested) {
			return true
		}
		step := hiddenStep{
			line:    files.Position(node.Pos()).Line,
			text:    string(source[offset(clause.Pos()):offset(clause.End())]),
			start:   offset(node.Pos()),
			keyword: offset(node.Pos()),
			test:    offset(testStart),
			end:     offset(node.End()),
			byHand:  declaresANameInUse(clause, node, parents[1]),
		}
		switch parent := parents[len(parents)-1].(type) {
		case *ast.IfStmt:
			step.afterElse = true
		case *ast.LabeledStmt:
			step.start = offset(parent.Pos())
			step.byHand = step.byHand || isTargetOfGoto(parent.Label.Name, parents[1])
		}
		steps = append(steps, step)
		return true
	})
	return steps, nil
}

// parts returns the first clause of an if or switch statement, what the statement tests, and where the
// source goes on after the clause.
func parts(node ast.Node) (clause ast.Stmt, tested []ast.Node, next token.Pos) {
	switch s := node.(type) {
	case *ast.IfStmt:
		return s.Init, []ast.Node{s.Cond}, s.Cond.Pos()
	case *ast.TypeSwitchStmt:
		return s.Init, []ast.Node{s.Assign}, s.Assign.Pos()
	case *ast.SwitchStmt:
		next = s.Body.Pos()
		if s.Tag != nil {
			tested, next = append(tested, s.Tag), s.Tag.Pos()
		}
		for _, c := range s.Body.List {
			for _, value := range c.(*ast.CaseClause).List {
				tested = append(tested, value)
			}
		}
		return s.Init, tested, next
	}
	return nil, nil, token.NoPos
}

// onlyGetsTheValue is the rule. A clause may declare variables of which one is tested. It may also
// assign the results of one operation, if the statement tests the error or the flag that comes last.
// Adding to an earlier error, as in err = errors.Join(err, file.Close()), is a step of its own.
func onlyGetsTheValue(clause ast.Stmt, tested []ast.Node) bool {
	assignment, ok := clause.(*ast.AssignStmt)
	if !ok {
		return false
	}
	isTested := func(target ast.Expr) bool {
		name, ok := target.(*ast.Ident)
		return ok && slices.ContainsFunc(tested, func(test ast.Node) bool { return uses(test, name.Name) > 0 })
	}
	if assignment.Tok == token.DEFINE {
		return slices.ContainsFunc(assignment.Lhs, isTested)
	}
	last := assignment.Lhs[len(assignment.Lhs)-1]
	if assignment.Tok != token.ASSIGN || len(assignment.Rhs) > 1 || !isTested(last) {
		return false
	}
	name := last.(*ast.Ident).Name
	if uses(assignment.Rhs[0], name) > usesInFunctions(assignment.Rhs[0], name) {
		return false
	}
	return len(assignment.Lhs) > 1 || strings.HasSuffix(strings.ToLower(name), "err")
}

// declaresANameInUse reports whether the clause declares a name that also occurs outside its statement.
func declaresANameInUse(clause ast.Stmt, statement, declaration ast.Node) bool {
	assignment, ok := clause.(*ast.AssignStmt)
	if !ok || assignment.Tok != token.DEFINE {
		return false
	}
	return slices.ContainsFunc(assignment.Lhs, func(target ast.Expr) bool {
		name := target.(*ast.Ident).Name
		return name != "_" && uses(declaration, name) > uses(statement, name)
	})
}

// uses counts how often a name occurs within a node, other than after a dot.
func uses(within ast.Node, name string) int {
	count := 0
	for node := range ast.Preorder(within) {
		switch node := node.(type) {
		case *ast.Ident:
			if node.Name == name {
				count++
			}
		case *ast.SelectorExpr:
			if node.Sel.Name == name {
				count--
			}
		}
	}
	return count
}

// usesInFunctions counts the uses within function literals, which usually have an err of their own.
func usesInFunctions(within ast.Node, name string) int {
	count := 0
	ast.Inspect(within, func(node ast.Node) bool {
		function, ok := node.(*ast.FuncLit)
		if ok {
			count += uses(function, name)
		}
		return !ok
	})
	return count
}

// isTargetOfGoto reports whether a goto jumps to the label, and so would skip a step that is moved before it.
func isTargetOfGoto(label string, declaration ast.Node) bool {
	for node := range ast.Preorder(declaration) {
		if jump, ok := node.(*ast.BranchStmt); ok && jump.Tok == token.GOTO && jump.Label.Name == label {
			return true
		}
	}
	return false
}
