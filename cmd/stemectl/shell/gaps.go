package shell

import (
	"slices"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/internal/text/gaps"
)

const strictFlag = "strict"

// AddStrictFlag marks a command whose rows are answers. They then fail where they would lose a value.
func AddStrictFlag(cmd *cobra.Command) {
	cmd.Flags().Bool(strictFlag, false, "with --strict=false, write a file even if it lacks expired or truncated answers")
}

// AcceptsLoss reports whether a command writes its rows even if they lack values. A list of claims always does.
func AcceptsLoss(cmd *cobra.Command) bool {
	flag := cmd.Flags().Lookup(strictFlag)
	return flag == nil || flag.Changed && flag.Value.String() == "false"
}

// RefuseGaps returns an error if rows would hide that the answers of a response are incomplete.
func RefuseGaps(cmd *cobra.Command, response any) error {
	if AcceptsLoss(cmd) {
		return nil
	}
	return gaps.Refuse(gaps.All(response))
}

// GapWarner warns on standard error of what the responses behind the output of a command lack.
func GapWarner(cmd *cobra.Command) *gaps.Warner {
	return &gaps.Warner{Log: func(gap gaps.Gap) { cmd.PrintErrln("warning: this result is incomplete: " + string(gap)) }}
}

// warnOfGaps follows the rows of a response. JSON has the marks itself, and a screen has words for those of the
// response as a whole. In a pipe such words reach only a program.
func (a *App) warnOfGaps(cmd *cobra.Command, response any) {
	if a.Output == "json" {
		return
	}

	found := gaps.All(response)
	if a.ForPeople(cmd) {
		onScreen := gaps.Own(response)
		found = slices.DeleteFunc(found, func(gap gaps.Gap) bool { return slices.Contains(onScreen, gap) })
	}
	GapWarner(cmd).Warn(found...)
}
