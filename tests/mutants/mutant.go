package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"strings"
)

// replacements says which operator or keyword a mutant may put in the place of another.
var replacements = map[token.Token][]token.Token{
	token.EQL: {token.NEQ}, token.NEQ: {token.EQL},
	token.LSS: {token.LEQ, token.GEQ}, token.LEQ: {token.LSS, token.GTR},
	token.GTR: {token.GEQ, token.LEQ}, token.GEQ: {token.GTR, token.LSS},
	token.LAND: {token.LOR}, token.LOR: {token.LAND},
	token.ADD: {token.SUB}, token.SUB: {token.ADD},
	token.MUL: {token.QUO}, token.QUO: {token.MUL}, token.REM: {token.MUL},
	token.AND: {token.OR}, token.OR: {token.AND},
	token.SHL: {token.SHR}, token.SHR: {token.SHL},
	token.INC: {token.DEC}, token.DEC: {token.INC},
	token.ADD_ASSIGN: {token.SUB_ASSIGN}, token.SUB_ASSIGN: {token.ADD_ASSIGN},
	token.MUL_ASSIGN: {token.QUO_ASSIGN}, token.QUO_ASSIGN: {token.MUL_ASSIGN},
	token.BREAK: {token.CONTINUE}, token.CONTINUE: {token.BREAK},
}

// function is a declared function, or a function literal outside of any other function.
type function struct {
	file     *file
	receiver *ast.FieldList
	header   *ast.FuncType
	body     *ast.BlockStmt
}

// mutant replaces the text between two positions of a function.
type mutant struct {
	function
	id         int       // its place in the sample, from 1
	start, end token.Pos // of the replaced text
	text       string
	change     string    // what it does, in words
	statement  token.Pos // where the innermost statement around it begins
	outcome    outcome
}

// mutantsOf lists the mutants of a file in the order of its text. Some may not compile.
func mutantsOf(f *file) (found []*mutant) {
	ast.Inspect(f.syntax, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncDecl:
			if n.Body != nil {
				found = append(found, function{f, n.Recv, n.Type, n.Body}.mutants()...)
			}
		case *ast.FuncLit:
			found = append(found, function{f, nil, n.Type, n.Body}.mutants()...)
		default:
			return true
		}
		return false
	})
	return found
}

func (fn function) mutants() (found []*mutant) {
	ast.PreorderStack(fn.body, nil, func(n ast.Node, parents []ast.Node) bool {
		statement := innermostStatement(n, parents)
		add := func(start token.Pos, old, text, change string) {
			found = append(found, &mutant{function: fn, start: start, end: start + token.Pos(len(old)), text: text, change: change, statement: statement.Pos()})
		}
		replace := func(start token.Pos, old token.Token) {
			for _, other := range replacements[old] {
				add(start, old.String(), other.String()+" ", fmt.Sprintf("%s becomes %s", old, other))
			}
		}
		leaveOut := func() {
			// The statement stays in the text, so that the variables that it names are still used.
			old := fn.file.text(n.Pos(), n.End())
			if n == statement {
				add(n.Pos(), old, "if false { "+old+" }", "left out")
			}
		}
		switch n := n.(type) {
		case *ast.BinaryExpr:
			replace(n.OpPos, n.Op)
		case *ast.IncDecStmt:
			replace(n.TokPos, n.Tok)
		case *ast.BranchStmt:
			replace(n.TokPos, n.Tok)
		case *ast.UnaryExpr:
			if n.Op == token.NOT || n.Op == token.SUB {
				add(n.OpPos, n.Op.String(), "", n.Op.String()+" left out")
			}
		case *ast.Ident:
			if n.Name == "true" || n.Name == "false" {
				other := fmt.Sprint(n.Name == "false")
				add(n.Pos(), n.Name, other, n.Name+" becomes "+other)
			}
		case *ast.ExprStmt:
			leaveOut()
		case *ast.AssignStmt:
			replace(n.TokPos, n.Tok)
			if n.Tok == token.ASSIGN {
				leaveOut()
			}
		}
		return true
	})
	return found
}

// innermostStatement finds the nearest statement around n before which another can be inserted.
func innermostStatement(n ast.Node, parents []ast.Node) ast.Node {
	for i := len(parents) - 1; i >= 0; n, i = parents[i], i-1 {
		switch n.(type) {
		case *ast.CaseClause, *ast.CommClause:
			continue
		}
		switch parent := parents[i].(type) {
		case *ast.BlockStmt:
			return n
		case *ast.CaseClause:
			if n.Pos() > parent.Colon {
				return n
			}
		case *ast.CommClause:
			if n.Pos() > parent.Colon {
				return n
			}
		}
	}
	return n
}

// call is a changed copy of the mutant's function, as a literal that is called with the
// function's own arguments. Unlike a block, a literal has its own labels and named results.
func (m *mutant) call() string {
	var parameters, arguments []string
	for _, list := range []*ast.FieldList{m.receiver, m.header.Params} {
		if list == nil {
			continue
		}
		for _, field := range list.List {
			for _, name := range field.Names {
				if name.Name == "_" {
					continue
				}
				argument := name.Name
				if _, variadic := field.Type.(*ast.Ellipsis); variadic {
					argument += "..."
				}
				parameters = append(parameters, name.Name+" "+m.file.text(field.Type.Pos(), field.Type.End()))
				arguments = append(arguments, argument)
			}
		}
	}
	before, after := m.file.text(m.header.Params.End(), m.start), m.file.text(m.end, m.body.End())
	return fmt.Sprintf("func(%s)%s%s%s(%s)", strings.Join(parameters, ", "), before, m.text, after, strings.Join(arguments, ", "))
}

// compiles checks the types of the changed function alone.
func (m *mutant) compiles() bool {
	p := m.file.pkg
	call, err := parser.ParseExprFrom(p.positions, "", m.call(), parser.SkipObjectResolution)
	return err == nil && types.CheckExpr(p.positions, p.types, m.body.Lbrace+1, call, nil) == nil
}

// String gives the place of the mutant, what it changes, and the line as it is written.
func (m *mutant) String() string {
	at := m.file.pkg.positions.Position(m.start)
	line, _, _ := strings.Cut(m.file.source[at.Offset-at.Column+1:], "\n")
	return fmt.Sprintf("%s/%s:%d:%d: %s: %.140s", m.file.pkg.name, m.file.name, at.Line, at.Column, m.change, strings.TrimSpace(line))
}
