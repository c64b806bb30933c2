package archive

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/api/receipt"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/cmd/stemectl/read"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/frontend/prooffile"
)

// maxReceiptBytes bounds what is read: a receipt of 1000 claims of the largest
// size.
const maxReceiptBytes = 256 << 20

func VerifyReceiptCommand(a *shell.App) *cobra.Command {
	var keys shell.NodeKeyFlags
	var anyKey bool
	cmd := &cobra.Command{
		Use: "verify-receipt FILE", Short: "Check a receipt or a proof offline, and recompute its answer",
		Long: `Check a receipt, or an answer that contains one, without contacting a node. The command checks the
node's signature and the hash and signatures of every claim, and recomputes the answer from the
claims. FILE may be - for standard input. For a proof in HTML, it also checks that the file shows
exactly what was signed.

The node key that signed the receipt must be in the list given by --keys, or equal --node-key.`,
		Example: `  stemectl cluster keys -o json > node-keys.json
  stemectl ask Semaglutide nausea_rate --receipt -o json > answer.json
  stemectl answer verify-receipt answer.json --keys node-keys.json`,
		RunE: func(cmd *cobra.Command, args []string) error {
			known := 0
			for _, given := range []bool{keys.File != "", keys.Key != "", anyKey} {
				if given {
					known++
				}
			}
			if known != 1 {
				return shell.Usage(errors.New("say which node keys to trust: one of --keys FILE, --node-key KEY or --any-key"))
			}
			raw, err := shell.ReadInput(cmd, args[0], maxReceiptBytes+1)
			if err == nil && len(raw) > maxReceiptBytes {
				err = fmt.Errorf("%s has more than %d bytes", args[0], maxReceiptBytes)
			}
			if err != nil {
				return err
			}
			isProof := prooffile.Is(args[0], raw)
			var r *v1.Receipt
			var report *receipt.Report
			if isProof {
				r, report, err = prooffile.Verify(raw)
			} else {
				r, report, err = verifyJSON(args[0], raw)
			}
			if err != nil {
				return err
			}
			node, err := keys.NodeOf("the receipt", r.Statement.ClusterID, r.NodeKey)
			if err == nil {
				err = receipt.CheckRevocations(r, &keys.Listed)
			}
			if err != nil {
				return err
			}
			result := receiptResult(r, report, node)
			result.Proof = isProof
			return a.Tell(cmd, result, func(w io.Writer) { result.say(w, report.Claims) }, func(w io.Writer) {
				if isProof {
					shell.Row(w, "proof", "shows what was signed")
				}
				receiptTable(w, r, report, node)
			})
		},
	}
	keys.Add(cmd)
	cmd.Flags().BoolVar(&anyKey, "any-key", false, "accept any node key; this does not show that your cluster made the receipt")
	return cmd
}

// verifyJSON checks a receipt, by itself or together with the answer around it.
func verifyJSON(path string, raw []byte) (*v1.Receipt, *receipt.Report, error) {
	r, around, err := readReceipt(path, raw)
	if err != nil {
		return nil, nil, err
	}
	report, err := receipt.Verify(r)
	if err == nil && around != nil {
		err = sameAnswer(around, &r.Statement, report.Resolution)
	}
	return r, report, err
}

// readReceipt reads a receipt, by itself or within an answer, which it then returns too.
func readReceipt(path string, raw []byte) (r *v1.Receipt, around []byte, err error) {
	var answer struct {
		Receipt *v1.Receipt `json:"receipt"`
	}
	if err := json.Unmarshal(raw, &answer); err != nil {
		return nil, nil, fmt.Errorf("%s is not a receipt: %w", path, err)
	}
	if answer.Receipt != nil {
		return answer.Receipt, raw, nil
	}
	alone := new(v1.Receipt)
	if err := json.Unmarshal(raw, alone); err != nil || alone.Statement.Version == 0 {
		return nil, nil, fmt.Errorf("%s holds no receipt: ask with --receipt -o json", path)
	}
	return alone, nil, nil
}

// verifiedReceipt is what verify-receipt prints as JSON.
type verifiedReceipt struct {
	Valid bool `json:"valid"`
	// Proof says that the file was a proof, whose text was checked too.
	Proof bool `json:"proof,omitempty"`
	// Node is the node whose key it is, absent if any key counted.
	Node       string              `json:"node,omitempty"`
	Statement  v1.ReceiptStatement `json:"statement"`
	Signatures int                 `json:"signatures"`
	Votes      int                 `json:"votes"`
	// Legacy counts signatures that do not cover the object.
	Legacy int `json:"legacy_signatures"`
	// Ownerless counts those that are not valid, because nobody owns their keys.
	Ownerless int `json:"ownerless_signatures"`
}

func receiptResult(r *v1.Receipt, report *receipt.Report, node string) verifiedReceipt {
	return verifiedReceipt{Valid: true, Node: node, Statement: r.Statement, Signatures: report.Signatures, Votes: report.Votes, Legacy: report.Legacy, Ownerless: report.Ownerless}
}

// parameterText writes a parameter of a receipt as its flag takes it. JSON has made every number a float.
func parameterText(name string, value any) string {
	number, isNumber := value.(float64)
	switch {
	case !isNumber:
		return fmt.Sprintf("%s = %v", name, value)
	case (name == "as_of" || name == "known_at") && number >= 0 && number < 1<<53:
		return name + " = " + shell.Moment(uint64(number))
	}
	return name + " = " + strconv.FormatFloat(number, 'f', -1, 64)
}

func receiptTable(w io.Writer, r *v1.Receipt, report *receipt.Report, node string) {
	s := &r.Statement
	if node == "" {
		node = "not checked (--any-key)"
	}
	shell.Row(w, "receipt", "valid")
	shell.Row(w, "signed by", node)
	shell.Row(w, "cluster", s.ClusterID)
	shell.Row(w, "question", s.Subject+" "+s.Predicate)
	for _, name := range slices.Sorted(maps.Keys(s.Parameters)) {
		shell.Row(w, "asked with", parameterText(name, s.Parameters[name]))
	}
	if len(s.Names) > 0 {
		shell.Row(w, "asked under", strings.Join(s.Names, ", "))
	}
	shell.Row(w, "lens", s.Lens)
	switch {
	case s.Answer.Verdict != "":
		read.PrintVerdict(w, &v1.Answer{Text: s.Answer.Text, Verdict: s.Answer.Verdict, Dissent: s.Answer.Dissent, Settled: s.Settled})
	case s.Answer.Object != nil:
		shell.Row(w, "answer", *s.Answer.Object)
	default:
		shell.Row(w, "answer", "none: there is no claim")
	}
	read.PrintConfidence(w, s.Lens, s.Answer.Confidence)
	shell.Row(w, "status", fmt.Sprintf("%s (conflict %.3f, disagreement %.3f)", s.Answer.Status, s.Answer.ConflictScore, s.Answer.Disagreement))
	shell.Row(w, "as of", shell.Moment(s.At))
	shell.Row(w, "state", fmt.Sprintf("log index %d, digest %s", s.Index, s.Digest))
	shell.Row(w, "computed again from", fmt.Sprintf("%d claims with %d signatures, %d votes", report.Claims, report.Signatures, report.Votes))
	if report.Legacy > 0 {
		shell.Row(w, "beware", fmt.Sprintf(legacyWarning, report.Legacy))
	}
	if report.Ownerless > 0 {
		shell.Row(w, "beware", fmt.Sprintf(ownerlessWarning, report.Ownerless))
	}
}
