package shell

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/process/cli"
	"github.com/stemedb/stemedb/lens/literal"
)

// ReadFlags are the consistency of a read.
type ReadFlags struct {
	level    string
	maxStale time.Duration
	minIndex uint64
	cluster  string
}

const LensUsage = "lens that ranks the values (default: the standing rules, else skeptic; see stemectl answer lenses)"

const ClusterIDUsage = "id of the cluster that a position or log index came from; fail on another, such as a restored one"

func (f *ReadFlags) Add(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.level, "consistency", "", "consistency of the read: linearizable (default), bounded or local")
	cmd.Flags().DurationVar(&f.maxStale, "max-stale", 0, "how stale a bounded read may be")
	cmd.Flags().Uint64Var(&f.minIndex, "min-index", 0, "wait until the node has applied this log index")
	cmd.Flags().StringVar(&f.cluster, "cluster-id", "", ClusterIDUsage)
}

func (f *ReadFlags) Consistency() client.Consistency {
	return client.Consistency{Level: f.level, MaxStale: f.maxStale, MinIndex: f.minIndex, ClusterID: f.cluster}
}

// SelectFlags select claims.
type SelectFlags struct {
	ReadFlags
	Subject, Predicate, lifecycle, epoch, Class, Agent, source string
	minConfidence                                              float64
	Limit                                                      int
	asOf, knownAt, include, tolerance                          string
	decay, sourceText, Lens, Cursor                            string
	noAliases, hierarchy, explain, receipt, agentVoices        bool
}

// Past adds the flags that choose a past state.
func (f *SelectFlags) Past(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.asOf, "as-of", "", "answer for this time, past or future, from the claims that were made by then or hold then: "+EndForms)
	f.AddKnownAt(cmd, "only what was committed by this time, in the same forms as --as-of; give both for a bitemporal query")
}

// AddKnownAt adds the flag that chooses what was committed by a time.
func (f *SelectFlags) AddKnownAt(cmd *cobra.Command, usage string) {
	cmd.Flags().StringVar(&f.knownAt, "known-at", "", usage)
}

func (f *SelectFlags) Add(cmd *cobra.Command) {
	f.ReadFlags.Add(cmd)
	flags := cmd.Flags()
	flags.StringVar(&f.Subject, "subject", "", "only this subject; when listing claims, a trailing * makes it a prefix")
	flags.StringVar(&f.Predicate, "predicate", "", "only this predicate")
	flags.StringVar(&f.lifecycle, "lifecycle", "", "only these stages, separated by commas (default: all except Deprecated and Rejected)")
	flags.StringVar(&f.epoch, "epoch", "", "only claims in the epoch with this hash")
	flags.StringVar(&f.Class, "class", "", "only claims of this source class")
	flags.StringVar(&f.Agent, "agent", "", "only claims signed by the agent with this id or name")
	f.addSource(cmd, "only claims")
	cli.ShareFlag(flags, &f.minConfidence, "min-confidence", 0, "only claims with at least this confidence")
	flags.IntVar(&f.Limit, "limit", 0, "maximum number of claims or values (1 to 1000)")
	f.Past(cmd)
	flags.StringVar(&f.include, "include", "", "superseded adds corrected and retracted claims, and retracted adds those of retracted sources; separate them by a comma")
	flags.BoolVar(&f.noAliases, "no-aliases", false, "do not include claims that were made under an alias")
	flags.StringVar(&f.tolerance, "tolerance", "", "numbers within this distance count as the same value: 0.5 or 1%")
	flags.BoolVar(&f.hierarchy, "hierarchy", false, "do not count a concept path as contradicting the paths below it")
	flags.StringVar(&f.decay, "ageing", "", "how evidence ages: class, none, or a half-life as in 180d (default: as in the predicate's schema)")
	flags.BoolVar(&f.agentVoices, "agent-voices", false, "count each signer of a source as an independent source")
	flags.BoolVar(&f.receipt, "receipt", false, "add the node's signed statement of the answer (with --json; see verify-receipt)")
	flags.BoolVar(&f.explain, "explain", false, "list the independent sources behind the answer (with --json)")
	HashFlag(cmd, v1.HashOfEpoch, "epoch")
	HashFlag(cmd, v1.HashOfAgent, "agent")
}

// AddCursor adds --cursor, for a command that lists a page.
func AddCursor(cmd *cobra.Command, cursor *string) {
	cmd.Flags().StringVar(cursor, "cursor", "", "continue from the cursor that the previous page printed")
}

// AddQuestions adds the flags of a command that lists questions instead of claims.
func (f *SelectFlags) AddQuestions(cmd *cobra.Command) {
	f.ReadFlags.Add(cmd)
	flags := cmd.Flags()
	flags.StringVar(&f.Subject, "subject", "", "only this subject; a trailing * makes it a prefix")
	flags.StringVar(&f.Predicate, "predicate", "", "only this predicate")
	f.addSource(cmd, "only questions with a claim")
	AddCursor(cmd, &f.Cursor)
}

// addSource adds the two ways to name a source. Their help begins with only.
func (f *SelectFlags) addSource(cmd *cobra.Command, only string) {
	cmd.Flags().StringVar(&f.source, "source-hash", "", only+" from the source with this hash")
	cmd.Flags().StringVar(&f.sourceText, "source", "", only+" from this source, given by name or URL")
	cmd.MarkFlagsMutuallyExclusive("source", "source-hash")
	HashFlag(cmd, v1.HashOfSource, "source-hash")
	SourceFlag(cmd)
}

// AddExcept is Add without the flags that a command has no use for.
func (f *SelectFlags) AddExcept(cmd *cobra.Command, unused ...string) {
	var all cobra.Command
	f.Add(&all)
	all.Flags().VisitAll(func(flag *pflag.Flag) {
		if !slices.Contains(unused, flag.Name) {
			cmd.Flags().AddFlag(flag)
		}
	})
}

// Question is Query for the commands that answer exactly one question.
func (f *SelectFlags) Question() (client.Query, error) {
	if err := Required(f.Subject != "" && f.Predicate != "", "a question needs --subject and --predicate, or the arguments SUBJECT PREDICATE"); err != nil {
		return client.Query{}, err
	}
	return f.Query()
}

func (f *SelectFlags) Query() (client.Query, error) {
	q := client.Query{Subject: f.Subject, Predicate: f.Predicate, MinConfidence: f.minConfidence, Limit: f.Limit, Consistency: f.Consistency()}
	bad := func(flag string, err error) (client.Query, error) {
		return q, Usage(fmt.Errorf("--%s: %w", flag, err))
	}
	q.Decay, q.AgentVoices, q.Lens, q.Cursor = f.decay, f.agentVoices, f.Lens, f.Cursor
	q.Epoch, q.Source = OptionalHash(f.epoch), OptionalHash(f.source)
	q.NoAliases, q.Tolerance, q.Hierarchy, q.Explain, q.Receipt = f.noAliases, f.tolerance, f.hierarchy, f.explain, f.receipt
	if err := q.SetPast(f.asOf, f.knownAt, time.Now()); err != nil {
		return q, Usage(err)
	}
	if f.include != "" {
		for _, what := range strings.Split(f.include, ",") {
			switch what {
			case "superseded":
				q.IncludeSuperseded = true
			case "retracted":
				q.IncludeRetracted = true
			default:
				return bad("include", fmt.Errorf("%q cannot be included: use superseded or retracted", what))
			}
		}
	}
	if f.lifecycle != "" {
		for _, name := range strings.Split(f.lifecycle, ",") {
			stage, err := assertion.ParseLifecycle(name)
			if err != nil {
				return bad("lifecycle", err)
			}
			q.Lifecycles = append(q.Lifecycles, stage)
		}
	}
	if f.Class != "" {
		class, err := literal.Class(f.Class)
		if err != nil {
			return bad("class", err)
		}
		q.SourceClass = &class
	}
	if f.Agent != "" {
		q.Agent = new(Agent(f.Agent))
	}
	if f.sourceText != "" {
		q.Source, q.SourceName = new(client.SourceHash(f.sourceText)), f.sourceText
	}
	return q, nil
}

// PageFlags are those of a list in pages.
type PageFlags struct {
	ReadFlags
	cursor string
	limit  int
}

func (f *PageFlags) Add(cmd *cobra.Command) {
	f.ReadFlags.Add(cmd)
	AddCursor(cmd, &f.cursor)
	cmd.Flags().IntVar(&f.limit, "limit", 0, "maximum number of entries (1 to 1000)")
}

func (f *PageFlags) Query() client.Query {
	return client.Query{Limit: f.limit, Cursor: f.cursor, Consistency: f.Consistency()}
}

// SignFlags are the signing key and the timestamp of a record that one agent signs.
type SignFlags struct {
	cmd            *cobra.Command
	key, Timestamp string
}

func (f *SignFlags) Add(cmd *cobra.Command) {
	f.cmd = cmd
	cmd.Flags().StringVar(&f.key, "key", "", KeyUsage)
	cmd.Flags().StringVar(&f.Timestamp, "timestamp", "", "time of the record: "+TimeForms+" (default: now)")
}

func (f *SignFlags) Read() (key assertion.PrivateKey, timestamp uint64, err error) {
	timestamp = uint64(time.Now().Unix())
	if f.Timestamp != "" {
		if timestamp, err = Timestamp("timestamp", f.Timestamp); err != nil {
			return nil, 0, err
		}
	}
	key, err = OwnKey(f.cmd, f.key)
	return key, timestamp, err
}

// AnswerFlags are the flags of commands that resolve many questions at once.
type AnswerFlags struct{ SelectFlags }

func (f *AnswerFlags) Add(cmd *cobra.Command) {
	f.AddExcept(cmd, "predicate", "receipt", "explain")
	flags := cmd.Flags()
	flags.Lookup("subject").Usage = "only subjects with this prefix"
	flags.Lookup("limit").Usage = "maximum number of entries in a list (1 to 1000)"
	flags.StringVar(&f.Lens, "lens", "", LensUsage)
	AddCursor(cmd, &f.Cursor)
	AddStrictFlag(cmd)
}
