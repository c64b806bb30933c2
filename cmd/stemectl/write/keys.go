package write

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/frontend/advice/keyquota"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/internal/files/atomicfile"
	"github.com/stemedb/stemedb/internal/files/clientfile"
	"github.com/stemedb/stemedb/internal/process/cli"
	"github.com/stemedb/stemedb/internal/text/unixtime"
	"github.com/stemedb/stemedb/lens/literal"
)

func KeysCommand(a *shell.App) *cobra.Command {
	cmd := &cobra.Command{
		Use: "keys", Short: "Create signing keys for agents, and manage API keys",
		Long: `Create signing keys for agents, and manage API keys.

A signing key is a local file with which an agent signs its claims. An API key is a secret with
which the cluster admits a request; managing API keys needs an admin API key. The node keys, with
which nodes sign receipts, are listed by "stemectl cluster keys". To rotate or revoke a signing key,
see "stemectl keys signing-keys".`,
		Example: `  stemectl keys generate me.pem
  stemectl keys create --name ingest --role write`,
	}
	cli.AddGroup(cmd, "Signing keys",
		&cobra.Command{
			Use: "generate FILE", Short: "Create a signing key in a new file",
			Long:    "Create a signing key (Ed25519, PKCS #8 PEM, mode 0600). An existing file is never overwritten.",
			Example: "  stemectl keys generate me.pem",
			RunE: func(cmd *cobra.Command, args []string) error {
				key, err := client.GenerateKey()
				if err != nil {
					return err
				}
				if err := client.SaveKey(args[0], key); err != nil {
					return err
				}
				return showSigningKey(a, cmd, args[0], assertion.AgentOf(key), "Created a signing key in %s. Its agent id is %s.")
			},
		},
		&cobra.Command{
			Use: "show FILE", Short: "Print the agent id (public key) of a signing key",
			Example: "  stemectl keys show me.pem",
			RunE: func(cmd *cobra.Command, args []string) error {
				key, err := client.LoadKey(args[0])
				if err != nil {
					return err
				}
				return showSigningKey(a, cmd, args[0], assertion.AgentOf(key), "The signing key in %s has the agent id %s.")
			},
		},
	)
	cli.AddGroup(cmd, "API keys", createAPIKeyCommand(a), listAPIKeysCommand(a), updateAPIKeyCommand(a), rotateAPIKeyCommand(a), revokeAPIKeyCommand(a))
	cli.AddGroup(cmd, "Single sign-on", signOutPersonCommand(a))
	return cmd
}

// showSigningKey takes a sentence with places for the file and the id. The id is shown whole, because a
// cluster cannot expand the short form of one that has signed nothing yet.
func showSigningKey(a *shell.App, cmd *cobra.Command, file string, id assertion.AgentID, sentence string) error {
	return a.Tell(cmd, map[string]string{"file": file, "agent_id": id.String()}, func(w io.Writer) {
		shell.Say(w, sentence, file, id)
	}, func(w io.Writer) {
		fmt.Fprintf(w, "agent id\t%s\nfile\t%s\n", id, file)
	})
}

func listAPIKeysCommand(a *shell.App) *cobra.Command {
	return &cobra.Command{
		Use: "list", Short: "List the API keys of the cluster",
		Example: "  stemectl keys list",
		RunE: func(cmd *cobra.Command, _ []string) error {
			return shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.KeysResponse, error) { return c.APIKeys(ctx) },
				func(w io.Writer, got *v1.KeysResponse) {
					if len(got.Keys) == 0 && a.ForPeople(cmd) {
						shell.Say(w, "There are no API keys.")
						return
					}
					printKeys(w, got.Keys)
				})
		},
	}
}

// printKeys shows the quotas only to a person, because scripts rely on the columns. For the same reason, a script
// gets a last column of limits only if a key has some. A person gets them below the table, which has no room.
func printKeys(w io.Writer, keys []v1.Key) {
	headings := []any{"ID", "NAME", "ROLE", "STATE", "AGENT", "SUBJECTS", "RATE", "LAST USED"}
	if shell.OnScreen(w) {
		headings = append(headings, "QUOTA USED")
	} else if slices.ContainsFunc(keys, func(k v1.Key) bool { return k.Limited() || k.WriteOnly }) {
		headings = append(headings, "LIMITS")
	}

	shell.Row(w, headings...)
	for _, k := range keys {
		last := limitsCell(k)
		if shell.OnScreen(w) {
			last = quotaUse(k.Quota)
		}
		cells := append(keyCells(w, k), last)
		shell.Row(w, cells[:len(headings)]...)
	}

	for _, k := range keys {
		if shell.OnScreen(w) && (k.Limited() || k.WriteOnly) && !k.Revoked {
			shell.Say(w, "%s", shell.AsSentence(apiKeyText(&k)+" "+limitsCell(k)))
		}
	}
}

func limitsCell(k v1.Key) string {
	switch {
	case k.WriteOnly:
		return "is write-only and " + auth.DescribeSourceLimits(&k.APIKey)
	case !k.Limited():
		return "–"
	}
	return auth.DescribeSourceLimits(&k.APIKey)
}

func quotaUse(q *v1.Quota) string {
	if q == nil {
		return "–"
	}
	return fmt.Sprintf("%d of %d", q.Limit-q.Remaining, q.Limit)
}

func keyCells(w io.Writer, k v1.Key) []any {
	state, agent, used := "valid", "any", "–"
	switch {
	case k.Revoked:
		state = "revoked"
	case k.ExpiresAt != 0:
		state = "until " + shell.Moment(k.ExpiresAt)
	}
	if k.AgentID != nil {
		agent = k.AgentID.Short()
	}
	if k.LastUsedAt != 0 {
		used = shell.Moment(k.LastUsedAt)
	}
	rate := fmt.Sprint(k.RatePerSecond)
	if k.RatePerSecond == 0 && shell.OnScreen(w) {
		rate = "unlimited"
	}
	return []any{k.ID, k.Name, k.Roles(), state, agent, k.SubjectPrefix + "*", rate, used}
}

// apiKeyFlags say what an API key may do.
type apiKeyFlags struct {
	name, agent, subjects string
	roles                 []string
	expires               string
	rate, quota           uint64
	sources               []string
	maxClass              string
	allowReads            bool
}

func (f *apiKeyFlags) add(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.name, "name", "", "name that identifies the API key in lists")
	cmd.Flags().StringSliceVar(&f.roles, "role", nil, "read-only, write, reviewer, auditor, backup or admin; a job that sets schemas or joins names needs write,reviewer")
	cmd.Flags().StringVar(&f.expires, "expires-in", "never", "how long the API key is valid, such as 30d, or the time at which it expires, such as 2030-06-30")
	cmd.Flags().Uint64Var(&f.quota, "quota", 0, "units per hour for all that the API key sends, whoever has signed it; 0 means quotas by signer")
	cmd.Flags().Uint64Var(&f.rate, "rate", 0, "requests per second across the cluster (default: unlimited)")
	cmd.Flags().StringArrayVar(&f.sources, "source", nil, "limit a write key to this source, by its name, its whole hash or a prefix such as trials/*; repeat it for up to 100")
	cmd.Flags().StringVar(&f.maxClass, "max-class", "", "limit a write key to this source class and weaker ones, such as community")
	cmd.Flags().BoolVar(&f.allowReads, "allow-reads", false, "let a write key with --source read what all sources say")
}

// writeOnly is nil unless --allow-reads was given.
func (f *apiKeyFlags) writeOnly(cmd *cobra.Command) *bool {
	if !cmd.Flags().Changed("allow-reads") {
		return nil
	}
	return new(!f.allowReads)
}

func (f *apiKeyFlags) class() (assertion.SourceClass, error) {
	class, err := literal.Class(f.maxClass)
	if err != nil {
		return 0, shell.Usage(fmt.Errorf("--max-class: %w", err))
	}
	return class, nil
}

// limitsFor adds the limits that were given to a new key.
func (f *apiKeyFlags) limitsFor(cmd *cobra.Command, want *v1.KeyRequest) error {
	want.WriteOnly = f.writeOnly(cmd)
	if cmd.Flags().Changed("source") {
		want.Sources = &f.sources
	}
	if !cmd.Flags().Changed("max-class") {
		return nil
	}

	class, err := f.class()
	if err != nil {
		return err
	}
	want.MaxClass = &class
	return nil
}

// changeLimits adds the limits that were given to an update. An empty one clears the limit.
func (f *apiKeyFlags) changeLimits(cmd *cobra.Command, want *v1.KeyUpdate) error {
	want.WriteOnly = f.writeOnly(cmd)
	if slices.Equal(f.sources, []string{""}) {
		want.Sources = &[]string{}
	} else if cmd.Flags().Changed("source") {
		want.Sources = &f.sources
	}

	if cmd.Flags().Changed("max-class") {
		want.MaxClass = new("")
	}
	if f.maxClass == "" {
		return nil
	}

	class, err := f.class()
	if err != nil {
		return err
	}
	want.MaxClass = new(class.String())
	return nil
}

// expiresAt is 0 for a key that does not expire. A year, a month or a date means its end.
func (f *apiKeyFlags) expiresAt() (uint64, error) {
	now := time.Now()
	valid, err := unixtime.ParseLength(f.expires, now)
	switch {
	case f.expires == "never" || err == nil && valid == 0:
		return 0, nil
	case err == nil:
		return uint64(now.Add(valid).Unix()), nil
	}
	span, err := shell.Time("expires-in", f.expires)
	if err != nil {
		return 0, err
	}
	at := span.Last()
	if at <= now.Unix() {
		return 0, shell.Usage(fmt.Errorf("--expires-in %s is in the past: give a length such as 30d, or a later date", f.expires))
	}
	if len(f.expires) == len("3600") && at > now.AddDate(100, 0, 0).Unix() {
		return 0, shell.Usage(fmt.Errorf("--expires-in %s would be the year %[1]s: for seconds, write %[1]ss", f.expires))
	}
	return uint64(at), nil
}

func createAPIKeyCommand(a *shell.App) *cobra.Command {
	var f apiKeyFlags
	cmd := &cobra.Command{
		Use: "create", Short: "Create an API key and print its secret once",
		Long: `Create an API key and print its secret once. Access is role-based (RBAC): --role says what the key
may do.

A key with the role write or read-only, and without --agent and --subjects, is for an application. Its
quota allows 1,000 writes and 1,000 reads a second. Other keys, and those with --quota 0, get quotas by
signer, which allow about 900 writes or 2,000 reads an hour. Admin keys have no quota.

A write key may cite any source in any class, unless --source or --max-class limits it. A limited key
needs a source on its list to cite it where a predicate prefers it, to record editions of it, or to
replace its description. A key with only the role write and with --source is write-only:
it reads nothing that other sources say, unless you add --allow-reads.`,
		Example: `  stemectl keys create --name app --role write
  stemectl keys create --name ingest --role write --subjects Semaglutide
  stemectl keys create --name fda-feed --role write --source "FDA label"
  stemectl keys create --name agents --role write --max-class community
  stemectl keys create --name nightly-job --role write,reviewer`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := shell.RefuseEmpty(cmd, "agent", "source", "max-class", "expires-in"); err != nil {
				return err
			}

			expires, err := f.expiresAt()
			if err != nil {
				return err
			}
			want := v1.KeyRequest{Name: f.name, ExpiresAt: expires, SubjectPrefix: f.subjects, RatePerSecond: f.rate, QuotaPerHour: f.quota}
			if err := f.limitsFor(cmd, &want); err != nil {
				return err
			}
			if err := want.Role.UnmarshalText([]byte(strings.Join(f.roles, ","))); err != nil {
				return shell.Usage(fmt.Errorf("--role: %w", err))
			}
			if f.agent != "" {
				want.AgentID = new(shell.Agent(f.agent))
			}
			if !cmd.Flags().Changed("quota") {
				want.QuotaPerHour = keyquota.Default(want)
			}
			return createAPIKey(a, cmd, want)
		},
	}
	f.add(cmd)
	cmd.Flags().StringVar(&f.agent, "agent", "", "id of the agent that must sign everything written with the API key")
	shell.HashFlag(cmd, v1.HashOfAgent, "agent")
	cmd.Flags().Func("subjects", "restrict the API key to one tenant: the subjects that begin with this `string`", func(prefix string) error {
		if strings.TrimSpace(strings.TrimSuffix(prefix, "*")) == "" {
			return errors.New("the prefix is empty: give one, or leave the flag out for a key for all subjects")
		}

		// Released versions take the last one, so a script may rely on that.
		if f.subjects != "" && f.subjects != prefix {
			cmd.PrintErrf("warning: an API key has only one prefix, so --subjects %q replaces %q; create a key for each\n", prefix, f.subjects)
		}
		f.subjects = prefix
		return nil
	})
	return cmd
}

func createAPIKey(a *shell.App, cmd *cobra.Command, want v1.KeyRequest) error {
	c, err := a.Client()
	if err != nil {
		return err
	}
	key, err := c.CreateAPIKey(cmd.Context(), want)
	if err != nil {
		return err
	}
	if checksNoKeys(cmd.Context(), c) {
		cmd.PrintErrln("warning: this node checks no API keys, so anybody may do everything; to change that, start it with --auth-enabled=true")
	}

	err = a.Tell(cmd, key, func(w io.Writer) { sayCreatedAPIKey(w, key) }, func(w io.Writer) { secretTable(w, key) })
	if err != nil {
		return err
	}

	// Scripts rely on the rows of the table, but a person who saves it with tee still has to learn of its limits.
	if a.Output == "table" && !a.ForPeople(cmd) {
		if key.WriteOnly {
			sayLimits(cmd.ErrOrStderr(), key.Key)
		}
		sayQuota(cmd.ErrOrStderr(), key.Key)
	}
	return nil
}

// checksNoKeys is false if the node does not say. The new secret must be printed in any case.
func checksNoKeys(ctx context.Context, c *client.Client) bool {
	rights, err := importer.ReadRights(ctx, c)
	return err == nil && rights == nil
}

func secretTable(w io.Writer, k *v1.KeySecret) {
	shell.Row(w, "id", k.ID)
	shell.Row(w, "role", k.Roles())
	shell.Row(w, "secret", k.Secret)
	shell.Row(w, "", "Save the secret now. It cannot be shown again.")
}

func updateAPIKeyCommand(a *shell.App) *cobra.Command {
	var f apiKeyFlags
	cmd := &cobra.Command{
		Use: "update KEY", Short: "Change the name, role, expiry, rate, quota or limits of an API key",
		Long: `Change the name, role, expiry, rate, quota or limits of an API key.

KEY is its id, or its name if that is unique. --source replaces the whole list of sources. --source ''
and --max-class '' clear those limits. --allow-reads=false makes a write key write-only.`,
		Example: `  stemectl keys update ingest --role read-only --expires-in 720h
  stemectl keys update 5f2c8e1a9b3d7c40 --source "FDA label" --source "EMA label" --max-class ''`,
		RunE: func(cmd *cobra.Command, args []string) error {
			var want v1.KeyUpdate
			given := cmd.Flags().Changed
			if given("name") {
				want.Name = &f.name
			}
			if given("role") {
				want.Role = new(assertion.Role)
				if err := want.Role.UnmarshalText([]byte(strings.Join(f.roles, ","))); err != nil {
					return shell.Usage(fmt.Errorf("--role: %w", err))
				}
			}
			if given("expires-in") {
				at, err := f.expiresAt()
				if err != nil {
					return err
				}
				want.ExpiresAt = &at
			}
			if given("quota") {
				want.QuotaPerHour = &f.quota
			}
			if given("rate") {
				want.RatePerSecond = &f.rate
			}
			if err := f.changeLimits(cmd, &want); err != nil {
				return err
			}
			return shell.FetchAndTell(a, cmd, func(ctx context.Context, c *client.Client) (*v1.KeyResponse, error) {
				id, err := apiKeyID(ctx, c, args[0])
				if err != nil {
					return nil, err
				}
				return c.UpdateAPIKey(ctx, id, want)
			}, func(w io.Writer, k *v1.KeyResponse) { sayUpdatedAPIKey(w, k, want) }, keyTable)
		},
	}
	f.add(cmd)
	return cmd
}

func keyTable(w io.Writer, k *v1.KeyResponse) { shell.Row(w, keyCells(w, k.Key)...) }

func rotateAPIKeyCommand(a *shell.App) *cobra.Command {
	var overlap time.Duration
	var saveTo string
	cmd := &cobra.Command{
		Use: "rotate KEY", Short: "Give an API key a new secret and print it once",
		Example: "  stemectl keys rotate ingest --overlap 10m",
		RunE: func(cmd *cobra.Command, args []string) error {
			if overlap < 0 {
				return shell.Usage(fmt.Errorf("--overlap %v is negative", overlap))
			}
			var file *clientfile.File
			var err, saveErr error
			if saveTo != "" {
				if file, err = clientfile.Read(saveTo); err != nil {
					return shell.Usage(fmt.Errorf("--save-to: %w", err))
				}
			}
			err = shell.FetchAndTell(a, cmd, func(ctx context.Context, c *client.Client) (*v1.KeySecret, error) {
				id, err := apiKeyID(ctx, c, args[0])
				if err != nil {
					return nil, err
				}

				key, err := c.RotateAPIKey(ctx, id, uint64(overlap/time.Second))
				if err == nil && file != nil {
					file.APIKey = key.Secret
					saveErr = atomicfile.WriteOutputBytes(ctx, saveTo, atomicfile.Write, file.Bytes()) // the secret is printed either way
				}
				return key, err
			}, func(w io.Writer, k *v1.KeySecret) { sayRotatedAPIKey(w, k, overlap) }, secretTable)
			if saveErr != nil {
				return errors.Join(err, fmt.Errorf("the key was rotated, but you must put its new secret into %s yourself: %w", saveTo, saveErr))
			}
			return err
		},
	}
	cmd.Flags().StringVar(&saveTo, "save-to", "", "client file whose API key the new secret replaces")
	shell.LengthFlag(cmd, &overlap, "overlap", time.Hour, "how long the old secret remains valid; use 0 after a leak. Another rotation ends the overlap")
	return cmd
}

func revokeAPIKeyCommand(a *shell.App) *cobra.Command {
	return &cobra.Command{
		Use: "revoke KEY", Short: "Revoke an API key permanently",
		Example: "  stemectl keys revoke 5f2c8e1a9b3d7c40",
		RunE: func(cmd *cobra.Command, args []string) error {
			return shell.FetchAndTell(a, cmd, func(ctx context.Context, c *client.Client) (*v1.KeyResponse, error) {
				id, err := apiKeyID(ctx, c, args[0])
				if err != nil {
					return nil, err
				}
				return c.RevokeAPIKey(ctx, id)
			}, sayRevokedAPIKey, keyTable)
		},
	}
}

func signOutPersonCommand(a *shell.App) *cobra.Command {
	return &cobra.Command{
		Use: "sign-out ADDRESS", Short: "End all of a person's single sign-on sessions",
		Long: `End all of a person's single sign-on (SSO) sessions, on all nodes. This command needs the role admin.

"stemectl cluster audit --kind sign_in" shows who has signed in. The person can sign in again as long as the
identity provider and the rules allow it, and API keys that they created stay valid.`,
		Example: "  stemectl keys sign-out lee@example.com",
		RunE: func(cmd *cobra.Command, args []string) error {
			return shell.CallAndTell(a, cmd, (*client.Client).SignOutPerson, args[0], saySignedOut, func(w io.Writer, got *v1.SignOutResponse) {
				last := "none in the last 12 hours; check the address with: stemectl cluster audit --kind sign_in"
				if got.LastSignInAt != 0 {
					last = shell.Moment(got.LastSignInAt)
				}
				shell.Row(w, "signed out", got.Person)
				shell.Row(w, "last sign-in", last)
			})
		},
	}
}
