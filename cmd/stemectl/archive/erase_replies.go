package archive

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

// maxSearchedValues bounds the claims whose replies are looked for, because each search reads the passages.
const maxSearchedValues = 20

// warnOfReplies names the assistant's passages that repeat the value of a claim which is erased by its hash. It
// does so beforehand, because the value is unknown afterwards. A search that fails does not stop the erasure.
func (f *eraseFlags) warnOfReplies(cmd *cobra.Command, c *client.Client) {
	var named, hashes []string
	searched := f.request.Hashes[:min(len(f.request.Hashes), maxSearchedValues)]
	incomplete := len(searched) < len(f.request.Hashes)
	for _, hash := range searched {
		replies, more, err := repliesRepeating(cmd.Context(), c, hash)
		if err != nil {
			shell.Row(cmd.ErrOrStderr(), fmt.Sprintf("warning: cannot tell whether the assistant repeats the value of %s: %v", hash.Short(), err))
		}
		incomplete = incomplete || more
		for _, reply := range replies {
			if !slices.Contains(f.request.Hashes, reply.Hash) && !slices.Contains(hashes, reply.Hash.Short()) {
				named, hashes = append(named, reply.Subject), append(hashes, reply.Hash.Short())
			}
		}
	}
	if len(named) > 0 {
		shell.Row(cmd.ErrOrStderr(), "warning: the assistant repeats the value in "+strings.Join(named, ", ")+". To erase those passages too:")
		shell.Row(cmd.ErrOrStderr(), "  "+f.command+" "+strings.Join(hashes, " ")+" --reason "+f.reasonArgument())
	}
	if incomplete {
		shell.Row(cmd.ErrOrStderr(), "note: there are too many claims or passages to name every reply of an assistant that repeats an erased value")
	}
}

// repliesRepeating returns the replies that repeat the value of a claim, and whether there may be more.
func repliesRepeating(ctx context.Context, c *client.Client, hash assertion.Hash) (replies []v1.RepeatingReply, more bool, _ error) {
	found, err := c.Get(ctx, hash, client.Consistency{})
	if errors.Is(err, client.Code(v1.CodeErased)) || errors.Is(err, client.Code(v1.CodeAssertionNotFound)) { // the erasure says so
		return nil, false, nil
	}
	if err != nil {
		return nil, false, err
	}
	claim := found.Assertion
	if assertion.IsPassage(claim.Predicate) {
		return nil, false, nil
	}
	request := v1.ForgetRequest{AgentID: claim.Signatures[0].AgentID, Subject: claim.Subject, Predicate: claim.Predicate, Value: &claim.Object, Erase: true}
	for {
		page, err := c.PrepareForget(ctx, request)
		if err != nil {
			return nil, false, err
		}
		if slices.Contains(page.Claims, hash) || page.NextCursor == "" {
			return page.Replies, page.MoreReplies, nil
		}
		request.Cursor = page.NextCursor
	}
}
