package main

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
)

// source holds what reflection cannot see. Types and fields are named as key names them.
type source struct {
	comments map[string]string
	closed   map[string]bool
	// structs lists the exported structs of each package.
	structs map[string][]string
	// constants has the value of each exported constant, by a name such as v1.MaxLimit.
	constants map[string]string
	// declared has the names of all fields and top-level declarations.
	declared map[string]bool
}

// key names a type, or one of its fields, as in v1.Health.Status.
func key(t reflect.Type, field string) string {
	return strings.TrimSuffix(t.String()+"."+field, ".")
}

// readSource parses the packages in some folders below root.
func readSource(root string, folders ...string) (*source, error) {
	s := &source{
		comments: map[string]string{}, closed: map[string]bool{}, structs: map[string][]string{},
		constants: map[string]string{}, declared: map[string]bool{},
	}
	for _, folder := range folders {
		paths, err := filepath.Glob(filepath.Join(root, folder, "*.go"))
		if err != nil || len(paths) == 0 {
			return nil, fmt.Errorf("%s has no Go files: run this program from the root of the repository", folder)
		}
		positions := token.NewFileSet()
		var files []*ast.File
		for _, name := range slices.DeleteFunc(paths, func(p string) bool { return strings.HasSuffix(p, "_test.go") }) {
			file, err := parser.ParseFile(positions, name, nil, parser.ParseComments)
			if err != nil {
				return nil, err
			}
			files = append(files, file)
			s.readTypes(file)
		}
		// Imports are not resolved. That causes errors, but the constants are evaluated anyway.
		checked, _ := (&types.Config{IgnoreFuncBodies: true, Error: func(error) {}}).Check(path.Base(folder), positions, files, nil)
		for _, name := range checked.Scope().Names() {
			s.declared[name] = true
			if constant, ok := checked.Scope().Lookup(name).(*types.Const); ok && constant.Exported() {
				s.constants[checked.Name()+"."+name] = strings.Trim(constant.Val().String(), `"`)
			}
		}
	}
	return s, nil
}

func (s *source) readTypes(file *ast.File) {
	for _, declaration := range file.Decls {
		group, ok := declaration.(*ast.GenDecl)
		if !ok || group.Tok != token.TYPE {
			continue
		}
		spec := group.Specs[0].(*ast.TypeSpec)
		name := file.Name.Name + "." + spec.Name.Name
		s.comments[name] = group.Doc.Text()
		s.closed[name] = group.Doc != nil && slices.ContainsFunc(group.Doc.List, func(c *ast.Comment) bool { return c.Text == "//schema:closed" })
		if fields, ok := spec.Type.(*ast.StructType); ok && spec.Name.IsExported() {
			s.structs[file.Name.Name] = append(s.structs[file.Name.Name], spec.Name.Name)
			for _, field := range fields.Fields.List {
				for _, fieldName := range field.Names {
					s.comments[name+"."+fieldName.Name] = field.Doc.Text()
					s.declared[fieldName.Name] = true
				}
			}
		}
	}
}

// constant returns the value of a constant as the package of t would name it, or "".
func (s *source) constant(t reflect.Type, name string) string {
	return cmp.Or(s.constants[name], s.constants[path.Base(t.PkgPath())+"."+name])
}

var (
	// opening matches the Go name at the start of a comment, and a verb that only links it to the rest.
	opening = regexp.MustCompile(`^(\w+) (?:(?:is|are|says? that|says?) )?`)
	// capitalised matches a word that may be a Go name, and the full stop before it if it starts a sentence.
	capitalised = regexp.MustCompile(`(?:\. )?\b[A-Z]\w*`)
	mixedCaps   = regexp.MustCompile(`[a-z][A-Z]`)
)

// describe turns the comment of a type, or of one of its fields, into a description.
func (s *source) describe(t reflect.Type, field string) (description string, err error) {
	paragraph, _, _ := strings.Cut(s.comments[key(t, field)], "\n\n")
	text := strings.Join(strings.Fields(paragraph), " ")
	if text == "" {
		return "", nil
	}
	start := opening.FindStringSubmatch(text)
	if start == nil || !strings.HasSuffix(key(t, field), "."+start[1]) {
		return "", fmt.Errorf("the comment of %s must begin with its name", key(t, field))
	}
	text = capitalised.ReplaceAllStringFunc(text[len(start[0]):], func(word string) string {
		if t.Kind() == reflect.Struct {
			if other, ok := t.FieldByName(word); ok && jsonName(other) != "" {
				return "`" + jsonName(other) + "`"
			}
		}
		if !mixedCaps.MatchString(word) {
			return word
		}
		if value := s.constant(t, word); value != "" {
			return value
		}
		if name := strings.TrimPrefix(word, ". "); s.declared[name] {
			err = fmt.Errorf("the comment of %s mentions the Go name %s, which readers of the JSON do not know", key(t, field), name)
		}
		return word
	})
	return strings.ToUpper(text[:1]) + text[1:], err
}
