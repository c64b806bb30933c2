package write

import (
	"context"
	"errors"
	"time"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

func AssertCommand(a *shell.App) *cobra.Command {
	var f claimFlags
	var keyFiles, corrects []string
	var reason string
	var adopt bool
	cmd := &cobra.Command{
		Use: "assert", Short: "Sign a claim and store it", SuggestFor: []string{"add", "put", "write", "claim"},
		Long: `Sign a claim and store it. A claim needs a subject, a predicate, a source and one value: --text,
--number, --boolean or --reference.

To change the stage of a claim, repeat it with --parent HASH and the new --lifecycle. This needs a
signing key that signed the original, or an admin API key.`,
		Example: `  stemectl keys generate me.pem
  stemectl assert --key me.pem --subject Semaglutide --predicate nausea_rate --number 15.8 \
    --class Regulatory --source "Ozempic label" --confidence 0.95`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			claim, err := f.claim(cmd)
			if err != nil {
				return err
			}
			if len(keyFiles) == 0 && len(claim.Signatures) == 0 {
				if !shell.HasSigningKey("") {
					return shell.Usage(errors.New("a claim needs a signature: give --key, or a signed claim by --file"))
				}
				keyFiles = []string{""}
			}
			keys := make([]assertion.PrivateKey, len(keyFiles))
			for i, file := range keyFiles {
				if keys[i], err = shell.SigningKey(file); err != nil {
					return err
				}
			}
			if f.file == "" {
				names := client.Names{Subject: claim.Subject, Predicate: claim.Predicate, Source: f.source}
				if err := a.AdoptSpellings(cmd, client.Spelling{Exact: !adopt}, &names); err != nil {
					return err
				}
				claim.Subject, claim.Predicate, f.source = names.Subject, names.Predicate, names.Source
				claim.SourceHash = client.SourceHash(f.source)
			}
			for _, key := range keys {
				claim.Sign(key, uint64(time.Now().Unix()))
			}
			others, err := corrected(claim, keyFiles, corrects, reason)
			if err != nil {
				return err
			}
			return shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.AssertResponse, error) {
				if f.file != "" {
					return c.Correct(ctx, claim, others...)
				}
				return c.AssertWithSource(ctx, claim, f.source, others...)
			}, shell.PrintStored)
		},
	}
	f.add(cmd)
	cmd.Flags().BoolVar(&adopt, "adopt", false, shell.AdoptUsage)
	cmd.MarkFlagsMutuallyExclusive("adopt", "file")
	cmd.Flags().StringSliceVar(&corrects, "corrects", nil, "hashes of your earlier claims that this one replaces")
	shell.HashFlag(cmd, v1.HashOfClaim, "corrects")
	cmd.Flags().StringVar(&reason, "reason", "", "why the earlier claims are replaced (with --corrects)")
	cmd.Flags().StringSliceVar(&keyFiles, "key", nil, "file with the signing key; repeat it to sign with several (default: the key in "+shell.SigningKeyVariable+")")
	return cmd
}

// corrected signs, with the first key, that a claim takes the place of others.
func corrected(claim *assertion.Assertion, keyFiles, hashes []string, reason string) (others []*assertion.Supersession, err error) {
	if len(hashes) == 0 {
		return nil, nil
	}
	if err := shell.Required(len(keyFiles) > 0, "--corrects needs --key"); err != nil {
		return nil, err
	}
	key, err := shell.SigningKey(keyFiles[0])
	if err != nil {
		return nil, err
	}
	if others, err = client.SupersedeBy(key, claim, reason, shell.Hashes(hashes)...); err != nil {
		return nil, shell.Usage(err)
	}
	return others, nil
}
