package agents

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/memoryfile"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/importer/table"
)

// maxMemoryFileBytes is far beyond what the memory server copes with: it reads its whole
// file for every call.
const maxMemoryFileBytes = 32 << 20

func mcpImportCommand(a *shell.App) *cobra.Command {
	var keyFile, source string
	cmd := &cobra.Command{
		Use: "import FILE", Short: "Import the JSONL file of the MCP memory server",
		Long: `Turn the entities, observations and relations of the MCP memory server into signed claims. FILE may
be - for standard input. Importing the file again adds only what is new. Give the agent's own
signing key with --key, so that the agent can correct these claims.`,
		Example: "  stemectl mcp import memory.jsonl --key agent.pem",
		RunE: func(cmd *cobra.Command, args []string) error {
			content, err := shell.ReadInput(cmd, args[0], maxMemoryFileBytes)
			if err != nil {
				return err
			}
			written := time.Now()
			if info, err := os.Stat(args[0]); err == nil && info.ModTime().Before(written) {
				written = info.ModTime()
			}
			claims, err := memoryfile.Claims(content, source, uint64(max(written.Unix(), 1)))
			if err != nil {
				return fmt.Errorf("%s: %w; nothing was imported", args[0], err)
			}
			key, err := shell.MemoryKey(cmd, keyFile)
			if err != nil {
				return err
			}
			return importMemory(a, cmd, claims, key, client.SourceHash(source))
		},
	}
	cmd.Flags().StringVar(&keyFile, "key", "", "signing key (default: "+shell.SigningKeyVariable+", or mcp-memory.pem in the folder of --data-dir or the keyring, made if it is missing)")
	cmd.Flags().StringVar(&source, "source", "MCP memory", "name of the source of all claims")
	shell.SourceFlag(cmd)
	return cmd
}

func importMemory(a *shell.App, cmd *cobra.Command, claims []*assertion.Assertion, key assertion.PrivateKey, source assertion.Hash) error {
	c, err := a.Client()
	if err != nil {
		return err
	}
	fresh, err := notYetStated(cmd.Context(), c, claims, assertion.AgentOf(key), source)
	if err != nil {
		return err
	}
	if err := allowManyValues(cmd, c, claims); err != nil {
		return err
	}
	for _, claim := range fresh {
		claim.Sign(key, claim.Timestamp)
	}
	stored, err := c.AssertBatch(cmd.Context(), fresh)
	if err != nil {
		return fmt.Errorf("%w; run the import again to continue", err)
	}
	counts := map[v1.Status]int{v1.StatusCreated: 0, v1.StatusExists: len(claims) - len(fresh)}
	for i, result := range stored.Results {
		counts[result.Status]++
		if result.Status == v1.StatusRefused {
			cmd.PrintErrf("refused %q %q: %s: %s\n", fresh[i].Subject, fresh[i].Predicate, result.Code, result.Detail)
		}
		for _, warning := range result.Warnings {
			cmd.PrintErrln("warning:", warning.Message)
		}
	}
	err = a.Tell(cmd, counts, func(w io.Writer) { sayImported(w, counts) }, func(w io.Writer) {
		for _, status := range slices.Sorted(maps.Keys(counts)) {
			shell.Row(w, status, counts[status])
		}
	})
	if err != nil {
		return err
	}
	return a.ImportEnding(cmd, counts[v1.StatusRefused], counts[v1.StatusQuarantined])
}

func sayImported(w io.Writer, counts map[v1.Status]int) {
	added, known := counts[v1.StatusCreated]+counts[v1.StatusCosigned], counts[v1.StatusExists]
	if known == 0 {
		shell.Say(w, "Imported %s.", table.Count(added, "claim"))
	} else {
		shell.Say(w, "Imported %s, and skipped %d that the memory had already.", table.Count(added, "new claim"), known)
	}
	if refused := counts[v1.StatusRefused]; refused > 0 {
		shell.Say(w, "The cluster has refused %s.", table.Count(refused, "claim"))
	}
	if quarantined := counts[v1.StatusQuarantined]; quarantined > 0 {
		shell.Say(w, "The cluster has put %s in quarantine.", table.Count(quarantined, "claim"))
	}
}

// notYetStated leaves out what an earlier import has stored, even if it was retracted since.
// Claims are dated by the file, so all their hashes change when it grows. New claims get the confidence
// of the earlier ones, or else the default.
func notYetStated(
	ctx context.Context, c *client.Client, claims []*assertion.Assertion, agent assertion.AgentID, source assertion.Hash,
) (fresh []*assertion.Assertion, err error) {
	type fact struct {
		subject, predicate string
		value              assertion.ObjectValue
	}
	confidence := 1.0
	stated := map[fact]bool{}
	earlier := client.Query{Agent: &agent, Source: &source, IncludeSuperseded: true, IncludeRetracted: true, Lifecycles: assertion.Lifecycles(), Limit: 1000}
	for claim, err := range c.All(ctx, earlier) {
		if err != nil {
			return nil, fmt.Errorf("look for earlier imports: %w", err)
		}
		confidence, stated[fact{claim.Subject, claim.Predicate, claim.Object}] = claim.Confidence, true // the oldest comes last
	}
	for _, claim := range claims {
		if f := (fact{claim.Subject, claim.Predicate, claim.Object}); !stated[f] {
			claim.Confidence, fresh, stated[f] = confidence, append(fresh, claim), true
		}
	}
	return fresh, nil
}

// allowManyValues describes the new predicates, so that a second observation or relation
// does not contradict the first. Predicates in use are left alone: others' answers would change.
func allowManyValues(cmd *cobra.Command, c *client.Client, claims []*assertion.Assertion) error {
	inUse, err := predicatesInUse(cmd.Context(), c)
	if err != nil {
		return err
	}
	seen, repeats := map[assertion.Question]bool{}, map[string]bool{}
	for _, claim := range claims {
		question := assertion.Question{Subject: claim.Subject, Predicate: claim.Predicate}
		repeats[claim.Predicate] = repeats[claim.Predicate] || seen[question]
		seen[question] = true
	}
	delete(repeats, memoryfile.TypePredicate)
	for _, name := range slices.Sorted(maps.Keys(repeats)) {
		description, used := inUse[name]
		many := assertion.ManyValued(name, description)
		if !used && !many {
			_, err := c.DescribePredicate(cmd.Context(), &assertion.Schema{Name: name, Values: assertion.ValuesMany})
			if err != nil && !errors.Is(err, client.Code(v1.CodeForbidden)) {
				return fmt.Errorf("describe %q: %w", name, err)
			}
			many = err == nil
		}
		if !many && repeats[name] {
			cmd.PrintErrf("warning: all values of %q are stored, but answers show one per subject until an administrator runs: "+
				"stemectl names predicate set NAME --many\n", name)
		}
	}
	return nil
}

// predicatesInUse maps each predicate to its description, nil if it has none.
func predicatesInUse(ctx context.Context, c *client.Client) (map[string]*assertion.Schema, error) {
	inUse := map[string]*assertion.Schema{}
	for after := ""; ; {
		page, err := c.Predicates(ctx, after, 0)
		if err != nil {
			return nil, err
		}
		for _, p := range page.Predicates {
			inUse[p.Name] = p.Description
		}
		after = page.Next
		if after == "" {
			return inUse, nil
		}
	}
}
