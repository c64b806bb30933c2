package compat

import (
	"fmt"
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// goPackages are the SDK, and the packages whose types it takes and returns.
var goPackages = []string{"./client", "./assertion", "./api/v1", "./api/proof"}

func TestReleasedGoNames(t *testing.T) {
	suite.System(t, suite.Slow)
	if *record != "" {
		write(t, "go.txt", shownInManual(goNames(t, *source), manual(t, *source)))
		return
	}
	checkKept(t, "go.txt", goNames(t, checkout))
}

// goNames lists the exported names of goPackages with their types, as in "client.Query.Limit int".
func goNames(t *testing.T, root string) (lines []string) {
	t.Helper()
	for _, pkg := range importPackages(t, root) {
		for _, name := range pkg.Scope().Names() {
			if object := pkg.Scope().Lookup(name); object.Exported() {
				lines = append(lines, describe(pkg.Name()+"."+name, object)...)
			}
		}
	}
	slices.Sort(lines)
	return lines
}

func importPackages(t *testing.T, root string) (packages []*types.Package) {
	t.Helper()
	list := exec.CommandContext(t.Context(), "go", append([]string{"list", "-export", "-f", "{{.ImportPath}} {{.Export}}"}, goPackages...)...)
	list.Dir, list.Stderr = root, os.Stderr
	output, err := list.Output()
	if err != nil {
		t.Fatal(err)
	}

	for line := range strings.Lines(string(output)) {
		path, file, _ := strings.Cut(strings.TrimSpace(line), " ")
		open := func(string) (io.ReadCloser, error) { return os.Open(file) }
		pkg, err := importer.ForCompiler(token.NewFileSet(), "gc", open).Import(path)
		if err != nil {
			t.Fatal(err)
		}
		packages = append(packages, pkg)
	}
	return packages
}

// describe returns the line of an object, and for a type also those of its exported methods and fields.
func describe(name string, object types.Object) []string {
	if _, isType := object.(*types.TypeName); !isType {
		return []string{name + " " + typeText(object.Type())}
	}

	lines := []string{name + " type"}
	for _, member := range members(object.Type()) {
		if member.Exported() {
			lines = append(lines, name+"."+member.Name()+" "+typeText(member.Type()))
		}
	}
	return lines
}

func members(of types.Type) (all []types.Object) {
	receiver := of
	if !types.IsInterface(of) {
		receiver = types.NewPointer(of)
	}
	for method := range types.NewMethodSet(receiver).Methods() {
		all = append(all, method.Obj())
	}

	if structure, ok := of.Underlying().(*types.Struct); ok {
		for field := range structure.Fields() {
			all = append(all, field)
		}
	}
	return all
}

// typeText writes a type. It leaves out the names of a function's parameters, on which no caller depends.
func typeText(of types.Type) string {
	signature, ok := of.(*types.Signature)
	if !ok {
		return types.TypeString(of, (*types.Package).Name)
	}

	list := func(tuple *types.Tuple) string {
		var texts []string
		for v := range tuple.Variables() {
			texts = append(texts, typeText(v.Type()))
		}
		return strings.Join(texts, ", ")
	}
	parameters := list(signature.Params())
	if signature.Variadic() {
		parameters += "..."
	}
	return fmt.Sprintf("func(%s) (%s)", parameters, list(signature.Results()))
}

var qualifiedName = regexp.MustCompile(`\b\w+\.[A-Z]\w*`)

// shownInManual keeps all of client. Of the other packages, it keeps what the manual names or a kept line uses,
// with the methods and fields that the manual shows.
func shownInManual(lines []string, manual string) (kept []string) {
	used := map[string]bool{}
	note := func(text string) {
		for _, name := range qualifiedName.FindAllString(text, -1) {
			used[name] = true
		}
	}
	note(manual)

	for before := -1; len(kept) > before; {
		before, kept = len(kept), nil
		for _, line := range lines {
			name, _, _ := strings.Cut(line, " ")
			owner := qualifiedName.FindString(name)
			member := strings.TrimPrefix(name, owner) // with its dot
			if strings.HasPrefix(name, "client.") || used[owner] && strings.Contains(manual, member) {
				kept = append(kept, line)
				note(line)
			}
		}
	}
	return kept
}

// manual returns the text of all pages below docs.
func manual(t *testing.T, root string) string {
	t.Helper()
	var text strings.Builder
	err := filepath.WalkDir(filepath.Join(root, "docs"), func(path string, _ fs.DirEntry, err error) error {
		if filepath.Ext(path) == ".md" {
			text.WriteString(read(t, path))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return text.String()
}

func TestOnlyWhatTheManualShowsIsRecorded(t *testing.T) {
	lines := []string{
		"assertion.Number func(float64) (assertion.Value)", "assertion.Tally type", "assertion.Value type",
		"client.Client.Answer func() (*v1.Answer)",
		"v1.Answer type", "v1.Answer.Digest string", "v1.Answer.Shown []v1.Value", "v1.Other.Shown bool", "v1.Value type",
	}
	want := slices.DeleteFunc(slices.Clone(lines), regexp.MustCompile(`Tally|Digest|Other`).MatchString)

	if got := shownInManual(lines, "assertion.Number(4) and answer.Shown[0]"); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
