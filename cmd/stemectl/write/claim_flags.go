package write

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/internal/process/cli"
	"github.com/stemedb/stemedb/internal/text/unixtime"
	"github.com/stemedb/stemedb/lens/literal"
)

// claimFlags describe one claim on the command line.
type claimFlags struct {
	valueFlags
	subject, predicate, unit           string
	confidence                         float64
	class, source, metadata, lifecycle string
	parent                             string
	derived                            []string
	timestamp, validFrom, validUntil   string
	denies                             bool
	file                               string
}

func (f *claimFlags) add(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVar(&f.subject, "subject", "", "what the claim is about")
	flags.StringVar(&f.predicate, "predicate", "", "the property of the subject that the claim states")
	f.valueFlags.add(cmd, "the value that the claim states")
	flags.StringVar(&f.unit, "unit", "", `unit of a value that is a bare number: 454 --unit km2 is the same as "454 km2"`)
	cli.ShareFlag(flags, &f.confidence, "confidence", 1, "how sure the author is, 0 to 1 or a percentage")
	flags.StringVar(&f.class, "class", "Anecdotal", "source class: Regulatory, Clinical, Observational, Expert, Community, Anecdotal")
	flags.StringVar(&f.source, "source", "", "name or URL of the source, which readers see; its BLAKE3 hash is the source_hash")
	flags.StringVar(&f.metadata, "metadata", "", "JSON object that describes the source")
	flags.StringVar(&f.lifecycle, "lifecycle", "Proposed", "stage: Proposed, UnderReview, Approved, Deprecated, Rejected")
	flags.StringVar(&f.parent, "parent", "", "hash of the claim whose stage this one changes")
	flags.StringSliceVar(&f.derived, "derived-from", nil, "hashes of the claims that this one was concluded from")
	shell.HashFlag(cmd, v1.HashOfClaim, "parent", "derived-from")
	flags.StringVar(&f.timestamp, "timestamp", "", "when the source made the claim: "+shell.TimeForms+" (default: now)")
	flags.StringVar(&f.validFrom, "valid-from", "", "start of the time for which the claim is valid, in the same forms as --timestamp")
	flags.StringVar(&f.validUntil, "valid-until", "", "end of the time for which the claim is valid, exclusive")
	flags.BoolVar(&f.denies, "denies", false, "state that this value is not the answer")
	flags.StringVar(&f.file, "file", "", "take the claim from a JSON file instead, - for standard input")
	cmd.MarkFlagsMutuallyExclusive("file", "value")
	cmd.MarkFlagsMutuallyExclusive("file", "unit")
}

// addUnit writes --unit after the value.
func (f *claimFlags) addUnit(cmd *cobra.Command) error {
	if !cmd.Flags().Changed("unit") {
		return nil
	}
	unit := strings.TrimSpace(f.unit)
	if unit == "" {
		return shell.Usage(errors.New("--unit is empty: give a unit such as km2, or leave it out"))
	}
	const needsNumber = "--unit needs a bare number as the VALUE, as in 454 --unit km2"
	for i, text := range f.written {
		if _, err := literal.Number(text); err != nil {
			return shell.Usage(fmt.Errorf("%s, but %w", needsNumber, err))
		}
		f.written[i] = text + " " + unit
	}
	return shell.Required(len(f.written) > 0, needsNumber)
}

// claim makes the unsigned, normalised claim that the flags describe.
func (f *claimFlags) claim(cmd *cobra.Command) (*assertion.Assertion, error) {
	if f.file != "" {
		return f.fromFile(cmd)
	}
	if err := f.addUnit(cmd); err != nil {
		return nil, err
	}
	object, err := f.one()
	if err != nil {
		return nil, err
	}
	if f.parent == "" { // a transition repeats its parent's names exactly
		f.subject, f.predicate = strings.TrimSpace(f.subject), strings.TrimSpace(f.predicate)
	}
	if f.subject == "" || f.predicate == "" || object == nil || f.source == "" {
		return nil, shell.Usage(fmt.Errorf("a part of the claim is missing: %s SUBJECT PREDICATE VALUE --source NAME", cmd.CommandPath()))
	}
	if name, ok := object.Reference(); ok && f.parent == "" {
		*object = assertion.Reference(strings.TrimSpace(name))
	}
	class, err := literal.Class(f.class)
	if err != nil {
		return nil, shell.Usage(err)
	}
	stage, err := assertion.ParseLifecycle(f.lifecycle)
	if err != nil {
		return nil, shell.Usage(err)
	}
	b := client.NewClaim(f.subject, f.predicate, *object).Source(f.source, class).Confidence(f.confidence).Lifecycle(stage)
	metadata, err := f.qualified()
	if err != nil {
		return nil, err
	}
	if metadata != nil {
		b.Metadata(metadata)
	}
	if f.parent != "" {
		b.Parent(shell.Hash(f.parent))
	}
	for _, text := range f.derived {
		b.DerivedFrom(shell.Hash(text))
	}
	if f.timestamp != "" {
		t, err := shell.Timestamp("timestamp", f.timestamp)
		if err != nil {
			return nil, err
		}
		b.At(t)
	}
	return b.Build()
}

// qualified is the metadata with what the flags say of the statement itself.
func (f *claimFlags) qualified() (json.RawMessage, error) {
	if f.validFrom == "" && f.validUntil == "" && !f.denies {
		if f.metadata == "" {
			return nil, nil
		}
		return json.RawMessage(f.metadata), nil
	}
	all := map[string]json.RawMessage{}
	if f.metadata != "" {
		if err := json.Unmarshal([]byte(f.metadata), &all); err != nil {
			return nil, shell.Usage(fmt.Errorf("--metadata: %w", err))
		}
		if all == nil {
			return nil, shell.Usage(errors.New("--metadata: null, not an object"))
		}
	}
	set := func(name string, value any) error {
		raw, err := json.Marshal(value)
		all[name] = raw
		return err
	}
	for _, b := range []struct {
		flag, name, text string
		parse            unixtime.BoundParser
	}{
		{"valid-from", assertion.MetaValidFrom, f.validFrom, unixtime.ParseBound},
		{"valid-until", assertion.MetaValidUntil, f.validUntil, unixtime.ParseEnd},
	} {
		if b.text == "" {
			continue
		}
		bound, err := shell.Bound(b.flag, b.text, b.parse)
		if err != nil {
			return nil, err
		}
		if err := set(b.name, bound); err != nil {
			return nil, err
		}
	}
	if f.denies {
		if err := set(assertion.MetaDenies, true); err != nil {
			return nil, err
		}
	}
	return json.Marshal(all)
}

func (f *claimFlags) fromFile(cmd *cobra.Command) (*assertion.Assertion, error) {
	raw, err := shell.ReadInput(cmd, f.file, assertion.MaxJSONBytes+1)
	if err != nil {
		return nil, fmt.Errorf("read the claim: %w", err)
	}
	a, err := assertion.DecodeJSON(raw)
	if err != nil {
		return nil, err
	}
	return a, a.Validate()
}
