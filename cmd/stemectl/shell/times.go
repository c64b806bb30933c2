package shell

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/text/unixtime"
)

// TimeForms lists the ways to write a time, for the help of a flag.
const TimeForms = unixtime.Forms

// EndForms is TimeForms for a time up to which something counts.
const EndForms = TimeForms + "; a year, month or date means its end in UTC"

// Time reads the value of a flag.
func Time(flag, text string) (unixtime.Span, error) {
	span, err := unixtime.Parse(text, time.Now())
	return span, inFlag(flag, err)
}

// Timestamp reads a flag that dates a record.
func Timestamp(flag, text string) (uint64, error) {
	at, err := unixtime.Read(text, time.Now(), unixtime.Span.Timestamp)
	return at, inFlag(flag, err)
}

// AsOf reads a flag that says for which time to answer.
func AsOf(flag, text string) (uint64, error) {
	at, err := unixtime.Read(text, time.Now(), unixtime.Span.AsOf)
	return at, inFlag(flag, err)
}

// PastTime reads a flag that says how far to look back. A date begins at local midnight.
func PastTime(flag, text string) (uint64, error) {
	span, err := Time(flag, text)
	if err != nil {
		return 0, err
	}
	return span.LocalStart(), nil
}

// EndTime reads a flag that says up to when something counts. present says that this time is now.
func EndTime(flag, text string) (at uint64, present bool, _ error) {
	span, err := Time(flag, text)
	if err != nil {
		return 0, false, err
	}
	at, present, err = span.End()
	return at, present, inFlag(flag, err)
}

// Period turns --since and --until into parameters of the HTTP API.
func Period(since, until string) (start, end string, _ error) {
	start, end, err := unixtime.ResolvePeriod(since, until, time.Now())
	if err != nil {
		return "", "", Usage(fmt.Errorf("--%w", err))
	}
	return start, end, nil
}

// Bound reads a flag that bounds a period of validity.
func Bound(flag, text string, parse unixtime.BoundParser) (string, error) {
	bound, err := parse(text, time.Now())
	return bound, inFlag(flag, err)
}

// DecisionEnd reads a flag that is a time at which decisions end, in the forms of unixtime.ParseEnd. It returns 0 if the flag is not given.
func DecisionEnd(cmd *cobra.Command, flag string) (uint64, error) {
	if !cmd.Flags().Changed(flag) {
		return 0, nil
	}

	end, err := unixtime.ParseDecisionEnd(cmd.Flag(flag).Value.String(), time.Now())
	return end, inFlag(flag, err)
}

func inFlag(flag string, err error) error {
	if err == nil {
		return nil
	}
	return Usage(fmt.Errorf("--%s: %w", flag, err))
}

// LengthFlag declares a duration that may also be given in days, weeks, months or years.
func LengthFlag(cmd *cobra.Command, to *time.Duration, name string, value time.Duration, usage string) {
	*to = value
	cmd.Flags().Var((*length)(to), name, usage)
}

type length time.Duration

func (l *length) Set(text string) error {
	d, err := unixtime.ParseLength(text, time.Now())
	*l = length(d)
	return err
}

func (l *length) Type() string { return "duration" }

func (l *length) String() string {
	if *l == 0 {
		return "0" // which the help does not show as a default
	}
	return time.Duration(*l).String()
}

// StartOfFeed is the position that --after or --since names, "" if neither is given.
func StartOfFeed(ctx context.Context, c *client.Client, after, since string) (string, error) {
	if since == "" {
		return after, nil
	}
	if err := Required(after == "", "give --after or --since, not both"); err != nil {
		return "", err
	}
	at, err := PastTime("since", since)
	if err != nil {
		return "", err
	}
	return c.PositionBefore(ctx, at)
}
