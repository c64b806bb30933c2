package archive

import (
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/stemedb/stemedb/api/export"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/cmd/stemectl/logcheck"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/importer/table"
)

// contentText says how many claims and other records an export has.
func (x *checkedExport) contentText() string {
	all := 0
	for _, count := range x.Trailer.Records {
		all += count
	}
	claims := x.Trailer.Records[assertion.KindAssertion.String()]
	if all == claims {
		return table.Count(claims, "claim")
	}
	return table.Count(claims, "claim") + " and " + table.Count(all-claims, "other record")
}

func (x *checkedExport) sayWritten(w io.Writer, file string) {
	if file == "-" {
		shell.Say(w, "Exported %s.", x.contentText())
	} else {
		shell.Say(w, "Exported %s to %s.", x.contentText(), file)
	}
	x.sayProperties(w)
}

func (x *checkedExport) sayValid(w io.Writer) {
	shell.Say(w, "The export is valid. It has %s, as of %s.", x.contentText(), shell.Moment(x.Header.CommittedAt))
	x.sayProperties(w)
}

// sayProperties says how far one can rely on an export.
func (x *checkedExport) sayProperties(w io.Writer) {
	switch {
	case x.signer == nil:
		shell.Say(w, "It is not signed, so nothing shows that it is complete.")
	case x.signatureFile != "":
		shell.Say(w, "The node's signature is in %s.", x.signatureFile)
	case x.node == "":
		shell.Say(w, "The key %s has signed it. To check that this is one of your nodes, add --keys.", x.signer.Short())
	default:
		shell.Say(w, "The node %s has signed it.", x.node)
	}
	if s := x.Header.Selection; s != nil {
		shell.Say(w, "It has only a selection of the data, which --verbose shows.")
		if left := x.Header.LeftOut; left != (export.LeftOut{}) {
			shell.Say(w, "Of that selection, it leaves out %s.", leftOutText(left))
		}
	} else {
		shell.Say(w, "Its content digest begins with %.12s.", x.Trailer.Digest.String())
	}
	warnOfSignatures(w, x.Legacy, x.Ownerless)
}

func warnOfSignatures(w io.Writer, legacy, ownerless int) {
	if legacy > 0 {
		shell.Say(w, "warning: "+legacyWarning, legacy)
	}
	if ownerless > 0 {
		shell.Say(w, "warning: "+ownerlessWarning, ownerless)
	}
}

func (v verifiedReceipt) say(w io.Writer, claims int) {
	what := "receipt"
	if v.Proof {
		what = "proof"
	}
	if v.Node == "" {
		shell.Say(w, "The %s is valid, but --any-key does not check that one of your nodes has signed it.", what)
	} else {
		shell.Say(w, "The %s is valid, and the node %s has signed it.", what, v.Node)
	}
	s := &v.Statement
	shell.Say(w, "At %s, the answer to %s %s was %s.", shell.Moment(s.At), s.Subject, s.Predicate, signedAnswer(s))
	shell.Say(w, "It follows from %s, with the lens %s.", table.Count(claims, "claim"), s.Lens)
	for _, name := range slices.Sorted(maps.Keys(s.Parameters)) {
		shell.Say(w, "It was asked with %s.", parameterText(name, s.Parameters[name]))
	}
	warnOfSignatures(w, v.Legacy, v.Ownerless)
}

func signedAnswer(s *v1.ReceiptStatement) string {
	switch {
	case s.Answer.Verdict != "" && s.Answer.Verdict != v1.VerdictNone:
		return fmt.Sprintf("%s (%s)", shell.Shorten(s.Answer.Text, 4*shell.CellWidth), s.Answer.Verdict)
	case s.Answer.Object != nil:
		return shell.Value(s.Answer.Object)
	}
	return "unknown"
}

func sayLogCheck(w io.Writer, r *logcheck.Result, file string) {
	now, old := &r.Checkpoint, r.Previous
	if old != nil && old.ClusterID != now.ClusterID {
		shell.Say(w, "Accepted the cluster %s in place of %s.", now.ClusterID, old.ClusterID)
	}
	switch {
	case old == nil:
		shell.Say(w, "This is the first checkpoint, so there is none to compare it with.")
	case !r.Extends:
		shell.Say(w, "Its history does NOT extend that of the old cluster.")
	case now.Size == old.Size:
		shell.Say(w, "The history is the same as at the last check.")
	default:
		shell.Say(w, "The history has only grown since the last check, by %s.", table.Count(int(now.Size-old.Size), "record"))
	}
	if r.Full != nil {
		shell.Say(w, "Checked the node's records against it: %d match, and logged erasures account for %d.", r.Full.Records, r.Full.Erased)
	}
	if r.Full != nil && r.Full.Expired > 0 {
		shell.Say(w, "Expiry accounts for %s from before the logged horizon of %s.", table.Count(int(r.Full.Expired), "record"), shell.Moment(r.Full.Horizon))
		shell.Say(w, "Only their leaves are left, so this does not prove what they said, or that all of them were replaced claims.")
	}
	for _, in := range r.Included {
		shell.Say(w, "It includes the claim %s, which was committed at %s.", in.Claim.Short(), shell.Moment(in.CommittedAt))
	}
	for _, k := range r.NewKeys {
		shell.Say(w, "The key %s of %s is trusted from now on.", k.Key.Short(), k.NodeID)
	}
	shell.Say(w, "The checkpoint, which %s has signed, is saved in %s.", r.Node, file)
}
