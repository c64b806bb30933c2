package settings

import (
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"
	"unicode"
)

// envPrefix begins the environment variable of every setting.
const envPrefix = "STEMEDB_"

// Kind says what a value looks like, in the help and in the documentation.
type Kind string

// The kinds.
const (
	Path     Kind = "path"
	Name     Kind = "name"
	Address  Kind = "host:port"
	Host     Kind = "host"
	List     Kind = "list"
	Number   Kind = "number"
	Bytes    Kind = "bytes"
	Duration Kind = "duration"
	Boolean  Kind = "true or false"
	Key      Kind = "hex or base64"
	Text     Kind = "text"
	URL      Kind = "URL"
	Ratio    Kind = "0 to 1"
	Level    Kind = "debug, info, warn or error"
	Format   Kind = "json or text"

	DefenseMode Kind = "off, flag or quarantine"
	DecayMode   Kind = "hearsay or class"
)

// Setting is one declaration.
type Setting struct {
	// Name is the flag; the environment variable and the YAML key follow from it.
	Name string
	// Default is the value in text form; "" means that there is none.
	Default string
	Kind    Kind
	// Help is what an operator needs to know: meaning, hazard, what it depends on.
	Help string
	// Secret values are masked wherever they are shown.
	Secret bool

	set func(*Server, string) error
}

// Env is the environment variable of a setting.
func (s Setting) Env() string {
	return envPrefix + strings.ToUpper(strings.ReplaceAll(s.Name, "-", "_"))
}

// Key is the YAML key of a setting.
func (s Setting) Key() string { return strings.ReplaceAll(s.Name, "-", "_") }

// checkPath refuses a path that was written for a shell but has not passed through
// one. Taken literally, it would start the node on a new, empty folder. A path that
// exists is accepted, so that a node that has its data there still starts.
func checkPath(path string) error {
	if _, err := os.Lstat(path); err == nil {
		return nil
	}
	switch {
	case strings.HasPrefix(path, "~") || strings.HasPrefix(path, "$"):
		return errors.New("only a shell expands ~ (the home folder) and variables: write the full path")
	case strings.Trim(path, `"'`) != path:
		return errors.New("the quotes would be part of the name (docker's --env-file passes them on): remove them")
	case strings.ContainsFunc(path, unicode.IsControl):
		return errors.New("it holds a control character, such as the carriage return of a Windows line end: remove it")
	case strings.TrimSpace(path) != path:
		return errors.New("it begins or ends with a space: remove it")
	}
	return nil
}

// The functions below make the set function of a field, by its type.

func text(field func(*Server) *string) func(*Server, string) error {
	return func(s *Server, v string) error { *field(s) = v; return nil }
}

func boolean(field func(*Server) *bool) func(*Server, string) error {
	return func(s *Server, v string) (err error) { *field(s), err = strconv.ParseBool(v); return err }
}

// optionalBoolean leaves the field nil if the setting is not given.
func optionalBoolean(field func(*Server) **bool) func(*Server, string) error {
	return func(s *Server, v string) error {
		if v == "" {
			return nil
		}

		value, err := strconv.ParseBool(v)
		*field(s) = &value
		return err
	}
}

func duration(field func(*Server) *time.Duration) func(*Server, string) error {
	return func(s *Server, v string) (err error) { *field(s), err = time.ParseDuration(v); return err }
}

func unsigned(field func(*Server) *uint64) func(*Server, string) error {
	return func(s *Server, v string) (err error) { *field(s), err = strconv.ParseUint(v, 10, 64); return err }
}

func list(field func(*Server) *[]string) func(*Server, string) error {
	return func(s *Server, v string) error {
		*field(s) = splitList(v)
		return nil
	}
}

func splitList(v string) (items []string) {
	for item := range strings.SplitSeq(v, ",") {
		item = strings.TrimSpace(item)
		if item != "" {
			items = append(items, item)
		}
	}
	return items
}

func oneOf(field func(*Server) *string, allowed ...string) func(*Server, string) error {
	return func(s *Server, v string) error {
		for _, a := range allowed {
			if v == a {
				*field(s) = v
				return nil
			}
		}
		return fmt.Errorf("possible are %s", strings.Join(allowed, ", "))
	}
}

// follows makes the set function of a switch that is left open if there is no
// value: its default is another setting's.
func follows(field func(*Server) **bool) func(*Server, string) error {
	return func(s *Server, v string) error {
		*field(s) = nil
		if v == "" {
			return nil
		}
		on, err := strconv.ParseBool(v)
		*field(s) = &on
		return err
	}
}
