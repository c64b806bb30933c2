package shell

import (
	"slices"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/internal/text/incomplete"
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

// RefuseIncomplete returns an error if rows would hide that the answers of a response are incomplete.
func RefuseIncomplete(cmd *cobra.Command, response any) error {
	if AcceptsLoss(cmd) {
		return nil
	}
	return incomplete.Refuse(incomplete.All(response))
}

// IncompleteWarner warns on standard error of what the responses behind the output of a command lack.
func IncompleteWarner(cmd *cobra.Command) *incomplete.Warner {
	return &incomplete.Warner{Log: func(reason incomplete.Reason) {
		cmd.PrintErrln("warning: this result is incomplete: " + string(reason))
	}}
}

// warnIfIncomplete follows the rows of a response. JSON has the marks itself, and a screen has words for those of the
// response as a whole. In a pipe such words reach only a program.
func (a *App) warnIfIncomplete(cmd *cobra.Command, response any) {
	if a.Output == "json" {
		return
	}

	found := incomplete.All(response)
	if a.ForPeople(cmd) {
		onScreen := incomplete.Own(response)
		found = slices.DeleteFunc(found, func(reason incomplete.Reason) bool { return slices.Contains(onScreen, reason) })
	}
	IncompleteWarner(cmd).Warn(found...)
}
