package read

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/cmd/stemectl/webhook"
	"github.com/stemedb/stemedb/frontend/presentation/eventtext"
)

const webhookSecretVariable = "STEMEDB_WEBHOOK_SECRET"

func WatchCommand(a *shell.App) *cobra.Command {
	var q client.Query
	var after, since, events, secretFile string
	var relay webhook.Relay
	cmd := &cobra.Command{
		Use: "watch", Short: "Follow the change feed, or post changes to a webhook", SuggestFor: []string{"tail"},
		Long: `Follow the change feed until interrupted, with a line for each change. In a pipe or a file, and with
--json, each line is a JSON object. If a node fails, the watch continues on the next --url without
missing or repeating a change. If the cluster is restored from a backup, the watch ends with the
error history_mismatch.

A subject or a predicate selects only claims and decisions. Add --events all to also see retractions,
erasures and whatever else makes those claims count or stop counting.

With --webhook, each change of an answer is posted as JSON. You can watch one question, a subject, a
prefix or everything. The first run needs --since or --after, and later ones resume where it stopped.
With a secret, the posts are signed as Standard Webhooks specifies. Add --copy if the receiver stores
the answers.`,
		Example: `  stemectl claim watch --subject 'Semaglutide*' --events all
  stemectl claim watch --subject Semaglutide --predicate nausea_rate --lens default
  stemectl claim watch --subject 'Semaglutide*' --webhook http://localhost:8080/changes --since now`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := shell.Required(a.Streams(), "a watch has no end, so it prints only lines of JSON: instead of --output, add > FILE"); err != nil {
				return err
			}
			if err := shell.Required(relay.URL != "" || q.Lens == "" || q.Subject != "" && q.Predicate != "", "--lens needs --subject and --predicate"); err != nil {
				return err
			}
			if err := shell.Required(relay.URL != "" || relay.StateFile == "", "--state needs --webhook"); err != nil {
				return err
			}
			if err := shell.Required(relay.URL != "" || secretFile == "", "--webhook-secret-file needs --webhook"); err != nil {
				return err
			}
			if err := shell.Required(relay.URL != "" || !relay.Copy, "--copy needs --webhook; without one, use --events all"); err != nil {
				return err
			}
			q.AllEvents = events == "all"
			if err := shell.Required(events == "" || q.AllEvents, "--events takes only the value all"); err != nil {
				return err
			}
			if err := shell.Required(!q.AllEvents || relay.URL == "" && q.Lens == "", "--lens and --webhook report answers, so leave out --events; a webhook that keeps a copy needs --copy"); err != nil {
				return err
			}
			if relay.URL != "" {
				var err error
				if relay.Secrets, err = webhookSecrets(secretFile); err != nil {
					return err
				}
			}
			c, err := a.Client()
			if err != nil {
				return err
			}
			start, err := shell.StartOfFeed(cmd.Context(), c, after, since)
			if err != nil {
				return err
			}
			switch {
			case relay.URL == "" && a.ForPeople(cmd):
				return showChanges(a, cmd, c, start, q)
			case relay.URL == "":
				return printChanges(cmd, c, start, q)
			case a.ForPeople(cmd):
				relay.Delivered = func(post webhook.Post) { showPost(cmd, post) }
			}
			if since != "" {
				relay.Since, err = shell.PastTime("since", since)
				if err != nil {
					return err
				}
			}
			relay.FromNow = strings.EqualFold(strings.TrimSpace(since), "now")
			relay.Cluster, relay.Query, relay.Out, relay.Log = c, q, cmd.OutOrStdout(), cmd.ErrOrStderr()
			return postChanges(cmd, &relay, start)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&q.Subject, "subject", "", "claims on this subject, or prefix with *")
	flags.StringVar(&q.Predicate, "predicate", "", "claims on this predicate")
	flags.StringVar(&events, "events", "", "\"all\" adds retractions, erasures and other events that affect the selected claims")
	flags.StringVar(&after, "after", "", "position to continue after (default: now, or a webhook's saved progress)")
	flags.StringVar(&q.ClusterID, "cluster-id", "", shell.ClusterIDUsage)
	flags.StringVar(&since, "since", "", "time to start at: "+shell.TimeForms)
	flags.StringVar(&q.Lens, "lens", "", "report only changes of the answer under this lens; \"default\" follows the standing rules, as --webhook does without a lens")
	flags.StringVar(&relay.URL, "webhook", "", "post each change of an answer to this URL")
	flags.BoolVar(&relay.Copy, "copy", false, "also post changes within a tolerance or of the quoted claims, so that the webhook can keep a copy")
	flags.StringVar(&secretFile, "webhook-secret-file", "", "file with the whsec_ secrets that sign the posts (default: those in "+webhookSecretVariable+")")
	flags.StringVar(&relay.StateFile, "state", "", "file that keeps the webhook's progress (default: one in the user's configuration folder)")
	return cmd
}

func printChanges(cmd *cobra.Command, c *client.Client, after string, q client.Query) error {
	out := json.NewEncoder(cmd.OutOrStdout())
	for change, err := range c.Watch(cmd.Context(), after, q) {
		if err != nil {
			return err
		}
		var line any = change.Event
		if change.Resolution != nil {
			line = change.Resolution
		}
		if err := out.Encode(line); err != nil {
			return err
		}
	}
	return nil
}

// showChanges prints a line for a person on each change. The lines cannot wait to be aligned, so the
// columns have fixed widths.
func showChanges(a *shell.App, cmd *cobra.Command, c *client.Client, after string, q client.Query) error {
	shell.Say(cmd.ErrOrStderr(), "Watching for changes. Press Ctrl-C to stop.")
	toldOfExpiry := false
	for change, err := range c.Watch(cmd.Context(), after, q) {
		if err != nil {
			return err
		}
		if e := change.Event; e != nil && e.CompleteFrom != "" && !toldOfExpiry {
			cmd.PrintErrln(expiredEventsNote(e.CompleteFrom))
			toldOfExpiry = true
		}
		if change.Resolution == nil && isBookkeeping(change.Event) && !a.Verbose && !assertion.IsMatching(q.Predicate) {
			continue
		}
		screen := a.Screen(cmd)
		if a.Verbose {
			fmt.Fprintf(screen, "%-12s  ", change.Position)
		}
		if r := change.Resolution; r != nil {
			shell.Row(screen, describeResolution(r))
			if r.DidYouMean != nil {
				didYouMean(screen, *r.DidYouMean)
			}
		} else {
			verb, what := eventtext.Describe(change.Event)
			shell.Say(screen, "%s  %-10s  %s", shell.Moment(change.Event.CommittedAt), verb, what)
		}
		err = screen.Flush()
		if err != nil {
			return err
		}
	}
	return nil
}

// describeResolution says what the answer to a question is, and what it was before.
func describeResolution(r *v1.ResolutionChange) string {
	text := func(o *v1.Outcome) string {
		if orEmpty(o.Answer).Verdict == v1.VerdictNone {
			return "no answer"
		}
		return OutcomeText(o)
	}
	question := r.Subject + " " + r.Predicate
	if r.Before == nil {
		return question + ": " + text(&r.After)
	}
	unseen := unseenChange(&v1.QuestionDiff{Before: *r.Before, After: r.After, Changed: true})
	if unseen != "" {
		return fmt.Sprintf("%s: still %s, but %s", question, text(&r.After), unseen)
	}
	return fmt.Sprintf("%s: %s → %s", question, text(r.Before), text(&r.After))
}

func showPost(cmd *cobra.Command, post webhook.Post) {
	switch post := post.(type) {
	case *webhook.Change:
		shell.Say(cmd.OutOrStdout(), "%s  posted  %s", shell.Moment(post.At), describeResolution(&post.ResolutionChange))
	case *webhook.Erasure:
		shell.Say(cmd.OutOrStdout(), "%s  posted  %s", shell.Moment(post.At), post.Text)
	}
}

func postChanges(cmd *cobra.Command, relay *webhook.Relay, after string) error {
	target, err := url.Parse(relay.URL)
	if err := shell.Required(err == nil && target.Host != "" && (target.Scheme == "http" || target.Scheme == "https"), "--webhook takes an http:// or https:// URL"); err != nil {
		return err
	}
	if relay.StateFile == "" {
		config, err := os.UserConfigDir()
		if err != nil {
			return fmt.Errorf("no folder for the webhook's progress (%w): give --state", err)
		}
		relay.StateDir = filepath.Join(config, "stemedb", "webhooks")
	}
	err = relay.Run(cmd.Context(), after)
	if errors.Is(err, webhook.ErrNoProgress) {
		return shell.Usage(err)
	}
	return err
}

// webhookSecrets reads a file, or else the environment. With neither, posts are not signed.
func webhookSecrets(file string) (webhook.Secrets, error) {
	origin, text := webhookSecretVariable, os.Getenv(webhookSecretVariable)
	if file != "" {
		raw, err := os.ReadFile(file)
		if err != nil {
			return nil, fmt.Errorf("--webhook-secret-file: %w", err)
		}
		origin, text = file, string(raw)
	} else if text == "" {
		return nil, nil
	}
	secrets, err := webhook.ParseSecrets(text)
	if err != nil {
		return nil, shell.Usage(fmt.Errorf("%s: %w; make one with: echo whsec_$(openssl rand -base64 32)", origin, err))
	}
	return secrets, nil
}
