package archive

import (
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/internal/text/unixtime"
)

// eraseTexts is the part of `erase` that selects old texts, and the prefix that they or the names are in.
type eraseTexts struct {
	wanted      bool
	age, prefix string
}

func (t *eraseTexts) addFlags(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.BoolVar(&t.wanted, "texts", false, "erase the passages of old texts and the claims that were extracted from them, and block nothing")
	flags.StringVar(&t.age, "older-than", "", "with --texts: how long ago a passage must have been stored, such as 90d, or the time before which, such as 2024-06")
	flags.StringVar(&t.prefix, "prefix", "", "with --subject or --texts: erase only within this prefix, such as legal/")
	for _, other := range []string{"list", "blocks", "lift", "status", "rewrite"} {
		cmd.MarkFlagsMutuallyExclusive("texts", other)
		cmd.MarkFlagsMutuallyExclusive("prefix", other)
	}
}

// addTo puts the selection into a request. named says that the command line names something else.
func (t *eraseTexts) addTo(cmd *cobra.Command, request *v1.EraseRequest, named bool) error {
	hasPrefix := cmd.Flags().Changed("prefix")
	switch {
	case !t.wanted && cmd.Flags().Changed("older-than"):
		return shell.Usage(errors.New("--older-than selects texts: add --texts"))
	case !t.wanted:
		request.Prefix = t.prefix
		return shell.Required(!hasPrefix || len(request.Subjects) > 0, "--prefix narrows an erasure: add --texts or --subject")
	}
	age, err := ageOf(t.age, time.Now())
	switch {
	case err != nil:
		return shell.Usage(fmt.Errorf("--older-than: %w", err))
	case named:
		return shell.Usage(errors.New("--texts erases nothing else: leave out HASH, --subject and --source, and narrow it with --prefix"))
	case age < time.Second:
		return shell.Usage(errors.New("--texts needs --older-than with an age of at least a second, such as 90d or 12h, or with a time in the past, such as 2024-06-30"))
	}
	request.Texts = &v1.OldTexts{OlderThanSeconds: uint64((age + time.Second - 1) / time.Second), Prefix: t.prefix}
	if request.Reason == "" {
		request.Reason = fmt.Sprintf("retention of texts for %s", t.age)
	}
	return nil
}

// ageOf reads a length, or a time as its distance from now. It is 0 for a text that resembles neither.
func ageOf(text string, now time.Time) (time.Duration, error) {
	if age, err := unixtime.ParseLength(text, now); err == nil {
		return age, nil
	}
	span, err := unixtime.Parse(text, now)
	if errors.Is(err, unixtime.ErrUnknownForm) {
		return 0, nil
	} else if err != nil {
		return 0, err
	}
	start := time.Unix(int64(span.Start()), 0).UTC()
	if start.Year() == 1970 { // a number such as 90 lacks its unit
		return 0, nil
	}
	return now.Sub(start), nil
}
