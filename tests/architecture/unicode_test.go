package architecture

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
)

// byGosUnicode matches the functions whose results change with Go's version of Unicode. White space and control characters do not.
var byGosUnicode = regexp.MustCompile(`^(unicode\.(In|Is|Is(Letter|Upper|Lower|Title|Mark|Digit|Number|Punct|Symbol|Print|Graphic)|To.*)|strings\.To(Lower|Upper|Title))$`)

// Nodes that were built with different versions of Go must hash, store and answer alike.
func TestWhatIsHashedOrStoredDoesNotDependOnGosUnicode(t *testing.T) {
	deterministic := []string{"assertion", "lens", "index", "fsm", "internal/text/spelling", "internal/text/series"}
	harmless := []string{
		"assertion/metadata.go", // the noncharacters are fixed for ever
		"assertion/rows.go",     // base 32 is ASCII
	}

	for name, p := range ownPackages(t) {
		if !within(name, deterministic...) {
			continue
		}
		for _, file := range p.GoFiles {
			if slices.Contains(harmless, name+"/"+file) {
				continue
			}
			parsed, err := parser.ParseFile(token.NewFileSet(), filepath.Join("../..", name, file), nil, 0)
			if err != nil {
				t.Fatal(err)
			}
			for node := range ast.Preorder(parsed) {
				if used := qualifiedName(node); byGosUnicode.MatchString(used) {
					t.Errorf("%s/%s uses %s: take its equivalent in internal/text/unicode15", name, file, used)
				}
			}
		}
	}
}

// qualifiedName returns a name such as strings.Cut, or "" for any other node.
func qualifiedName(node ast.Node) string {
	selector, ok := node.(*ast.SelectorExpr)
	if !ok {
		return ""
	}
	qualifier, ok := selector.X.(*ast.Ident)
	if !ok {
		return ""
	}
	return qualifier.Name + "." + selector.Sel.Name
}

// A name in a request must be normalised as it was when it was signed.
func TestTextIsNormalisedByUnicode15(t *testing.T) {
	// The others only judge or match a text before anything is proposed.
	allowed := []string{"internal/text/unicode15", "guard/defense", "internal/memory/prose", "importer/match", "tests"}

	for name, p := range ownPackages(t) {
		normalises := slices.Contains(p.Imports, "golang.org/x/text/unicode/norm") || slices.Contains(p.Imports, "golang.org/x/text/cases")
		if normalises && !within(name, allowed...) {
			t.Errorf("%s normalises or folds text by Go's version of Unicode: use internal/text/unicode15", name)
		}
	}
}
