package write

import (
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/frontend/literal"
	"github.com/stemedb/stemedb/internal/cli"
)

// valueFlags give a value in the same way to every command that takes SUBJECT PREDICATE VALUE.
type valueFlags struct {
	written, objects []string
	kind             string
	text, reference  string
	number           float64
	boolean          bool
}

// valueFlagNames are the ways to give a value. All but the first are from earlier versions, and not in the help.
var valueFlagNames = []string{"value", "object", "text", "number", "boolean", "reference"}

// add declares the flags, and the arguments that stand for them and for the command's --subject and --predicate.
func (f *valueFlags) add(cmd *cobra.Command, usage string) {
	flags := cmd.Flags()
	flags.StringArrayVar(&f.written, "value", nil, usage)
	flags.StringVar(&f.kind, "type", "", "read the value as text, number, boolean or reference (default: as it is written)")
	flags.StringArrayVar(&f.objects, "object", nil, "")
	flags.StringVar(&f.text, "text", "", "")
	flags.Float64Var(&f.number, "number", 0, "")
	flags.BoolVar(&f.boolean, "boolean", false, "")
	flags.StringVar(&f.reference, "reference", "", "")
	for _, name := range valueFlagNames[1:] {
		flags.Lookup(name).Hidden = true
	}
	cmd.MarkFlagsMutuallyExclusive(valueFlagNames...)
	cli.FlagArguments(cmd, "subject", "predicate", "value")
}

// all returns the values that were given.
func (f *valueFlags) all(cmd *cobra.Command) (values []assertion.ObjectValue, _ error) {
	switch given := cmd.Flags().Changed; {
	case given("text"):
		values = append(values, assertion.Text(f.text))
	case given("number"):
		values = append(values, assertion.Number(f.number))
	case given("boolean"):
		values = append(values, assertion.Boolean(f.boolean))
	case given("reference"):
		values = append(values, assertion.Reference(f.reference))
	case given("object"):
		return f.readObjects("--object", f.objects)
	}
	if len(values) > 0 && f.kind != "" {
		return nil, shell.Usage(errors.New("--type goes with VALUE, not with a flag that names a type itself"))
	}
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
func (f *valueFlags) one(cmd *cobra.Command) (*assertion.ObjectValue, error) {
	values, err := f.all(cmd)
	if err != nil || len(values) == 0 {
		return nil, err
	}
	return &values[len(values)-1], shell.Required(len(f.written) < 2, "this command takes one value: run it once for each")
}

func (f *valueFlags) read(text string) (assertion.ObjectValue, error) {
	value, err := literal.Value(text, f.kind)
	if text == "" { // as from a variable that is not set
		err = errors.New(`it is empty; for an empty text, give --text ""`)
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
