package write

import (
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/internal/process/cli"
	"github.com/stemedb/stemedb/lens/literal"
)

// valueFlags give a value in the same way to every command that takes SUBJECT PREDICATE VALUE.
type valueFlags struct {
	written []string
	kind    string
}

// add declares the flags, and the arguments that stand for them and for the command's --subject and --predicate.
func (f *valueFlags) add(cmd *cobra.Command, usage string) {
	flags := cmd.Flags()
	flags.StringArrayVar(&f.written, "value", nil, usage)
	flags.StringVar(&f.kind, "type", "", "read the value as text, number, boolean or reference (default: as it is written)")
	cli.FlagArguments(cmd, "subject", "predicate", "value")
}

// all returns the values that were given.
func (f *valueFlags) all() (values []assertion.ObjectValue, _ error) {
	for _, text := range f.written {
		value, err := f.read(text)
		if err != nil {
			return nil, err
		}
		values = append(values, value)
	}
	return values, nil
}

// one returns the only value, or nil if none was given.
func (f *valueFlags) one() (*assertion.ObjectValue, error) {
	values, err := f.all()
	if err != nil || len(values) == 0 {
		return nil, err
	}
	return &values[0], shell.Required(len(f.written) < 2, "this command takes one value: run it once for each")
}

func (f *valueFlags) read(text string) (assertion.ObjectValue, error) {
	value, err := literal.Value(text, f.kind)
	if text == "" && f.kind != "text" { // as from a variable that is not set
		err = errors.New("it is empty; for an empty text, add --type text")
	}
	if err != nil {
		return value, shell.Usage(fmt.Errorf("the value: %w", err))
	}
	return value, nil
}

// readObjects reads the values of a flag that also takes them as JSON.
func (f *valueFlags) readObjects(flag string, texts []string) (values []assertion.ObjectValue, err error) {
	values = make([]assertion.ObjectValue, len(texts))
	for i := 0; i < len(texts) && err == nil; i++ {
		if !strings.HasPrefix(strings.TrimSpace(texts[i]), "{") {
			values[i], err = f.read(texts[i])
		} else if err = values[i].UnmarshalJSON([]byte(texts[i])); err != nil {
			err = shell.Usage(fmt.Errorf(`%s takes a plain value such as 48, or a typed one such as '{"Number":48}': %w`, flag, err))
		}
	}
	return values, err
}
