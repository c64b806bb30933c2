package main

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
)

// readFlags are the consistency of a read.
type readFlags struct {
	level    string
	maxStale time.Duration
	minIndex uint64
	cluster  string
}

const lensUsage = "lens that ranks the values (default: skeptic; see stemectl lenses)"

const clusterIDUsage = "id of the cluster that a position or log index came from; fail on another, such as a restored one"

func (f *readFlags) add(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.level, "consistency", "", "consistency of the read: linearizable (default), bounded or local")
	cmd.Flags().DurationVar(&f.maxStale, "max-stale", 0, "how stale a bounded read may be")
	cmd.Flags().Uint64Var(&f.minIndex, "min-index", 0, "wait until the node has applied this log index")
	cmd.Flags().StringVar(&f.cluster, "cluster-id", "", clusterIDUsage)
}

func (f *readFlags) consistency() client.Consistency {
	return client.Consistency{Level: f.level, MaxStale: f.maxStale, MinIndex: f.minIndex, ClusterID: f.cluster}
}

// selectFlags select claims.
type selectFlags struct {
	readFlags
	subject, predicate, lifecycle, epoch, class, agent, source string
	minConfidence                                              float64
	limit                                                      int
	asOf, knownAt, include, tolerance                          string
	decay, sourceText                                          string
	noAliases, hierarchy, explain, receipt, agentVoices        bool
}

// past adds the flags that choose a past state.
func (f *selectFlags) past(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.asOf, "as-of", "", "only claims with a timestamp up to this time, aged as of then: "+endTimes)
	cmd.Flags().StringVar(&f.knownAt, "known-at", "", "only what was committed by this time, in the same forms as --as-of")
}

func (f *selectFlags) add(cmd *cobra.Command) {
	f.readFlags.add(cmd)
	flags := cmd.Flags()
	flags.StringVar(&f.subject, "subject", "", "only this subject; when listing claims, a trailing * makes it a prefix")
	flags.StringVar(&f.predicate, "predicate", "", "only this predicate")
	flags.StringVar(&f.lifecycle, "lifecycle", "", "only these stages, separated by commas (default: all except Deprecated and Rejected)")
	flags.StringVar(&f.epoch, "epoch", "", "only claims in the epoch with this hash")
	flags.StringVar(&f.class, "class", "", "only claims of this source class")
	flags.StringVar(&f.agent, "agent", "", "only claims signed by the agent with this id or name")
	flags.StringVar(&f.source, "source-hash", "", "only claims from the source with this hash")
	flags.StringVar(&f.sourceText, "source", "", "only claims from this source, given by name or URL")
	cmd.MarkFlagsMutuallyExclusive("source", "source-hash")
	flags.Float64Var(&f.minConfidence, "min-confidence", 0, "only claims with at least this confidence")
	flags.IntVar(&f.limit, "limit", 0, "maximum number of claims or values (1 to 1000)")
	f.past(cmd)
	flags.StringVar(&f.include, "include", "", "also include claims that are superseded, retracted or both (separated by a comma)")
	flags.BoolVar(&f.noAliases, "no-aliases", false, "do not include claims that were made under an alias")
	flags.StringVar(&f.tolerance, "tolerance", "", "numbers within this distance count as the same value: 0.5 or 1%")
	flags.BoolVar(&f.hierarchy, "hierarchy", false, "do not count a concept path as contradicting the paths below it")
	flags.StringVar(&f.decay, "decay", "", "how evidence ages: class, none, or a half-life as in 180d (default: as the predicate is described)")
	flags.BoolVar(&f.agentVoices, "agent-voices", false, "count each signer of a source as a voice, instead of the source")
	flags.BoolVar(&f.receipt, "receipt", false, "add the node's signed statement of the answer (with -o json; see verify-receipt)")
	flags.BoolVar(&f.explain, "explain", false, "list the voices behind the answer (with -o json)")
	hashFlag(cmd, v1.HashOfEpoch, "epoch")
	hashFlag(cmd, v1.HashOfAgent, "agent")
	hashFlag(cmd, v1.HashOfSource, "source-hash")
	sourceFlag(cmd)
}

// addExcept is add without the flags that a command has no use for.
func (f *selectFlags) addExcept(cmd *cobra.Command, unused ...string) {
	var all cobra.Command
	f.add(&all)
	all.Flags().VisitAll(func(flag *pflag.Flag) {
		if !slices.Contains(unused, flag.Name) {
			cmd.Flags().AddFlag(flag)
		}
	})
}

// question is query for the commands that answer exactly one question.
func (f *selectFlags) question() (client.Query, error) {
	if err := required(f.subject != "" && f.predicate != "", "a question needs --subject and --predicate"); err != nil {
		return client.Query{}, err
	}
	return f.query()
}

func (f *selectFlags) query() (client.Query, error) {
	q := client.Query{Subject: f.subject, Predicate: f.predicate, MinConfidence: f.minConfidence, Limit: f.limit, Consistency: f.consistency()}
	bad := func(flag string, err error) (client.Query, error) {
		return q, &usageError{fmt.Errorf("--%s: %w", flag, err)}
	}
	q.Decay, q.AgentVoices = f.decay, f.agentVoices
	q.NoAliases, q.Tolerance, q.Hierarchy, q.Explain, q.Receipt = f.noAliases, f.tolerance, f.hierarchy, f.explain, f.receipt
	if err := q.SetPast(f.asOf, f.knownAt, time.Now()); err != nil {
		return q, &usageError{err}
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
	var err error
	if q.Epoch, err = optionalHash("epoch", f.epoch); err != nil {
		return q, err
	}
	if f.class != "" {
		class, err := assertion.ParseSourceClass(f.class)
		if err != nil {
			return bad("class", err)
		}
		q.SourceClass = &class
	}
	if f.agent != "" {
		id, err := assertion.ParseAgentID(f.agent)
		if err != nil {
			return bad("agent", err)
		}
		q.Agent = &id
	}
	if f.sourceText != "" {
		q.Source = new(client.SourceHash(f.sourceText))
		return q, nil
	}
	q.Source, err = optionalHash("source-hash", f.source)
	return q, err
}

// pageFlags are those of a list in pages.
type pageFlags struct {
	readFlags
	cursor string
	limit  int
}

func (f *pageFlags) add(cmd *cobra.Command) {
	f.readFlags.add(cmd)
	cmd.Flags().StringVar(&f.cursor, "cursor", "", "continue from the cursor that the previous page printed")
	cmd.Flags().IntVar(&f.limit, "limit", 0, "maximum number of entries (1 to 1000)")
}

func (f *pageFlags) query() client.Query {
	return client.Query{Limit: f.limit, Cursor: f.cursor, Consistency: f.consistency()}
}

// signFlags are the signing key and the timestamp of a record that one agent signs.
type signFlags struct{ key, timestamp string }

func (f *signFlags) add(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.key, "key", "", "file with the signing key (default: the key in "+signingKeyVariable+")")
	cmd.Flags().StringVar(&f.timestamp, "timestamp", "", "unix seconds or RFC 3339 (default: now)")
}

func (f *signFlags) read() (key assertion.PrivateKey, timestamp uint64, err error) {
	if err := required(hasSigningKey(f.key), "this needs a signature: give a signing key with --key"); err != nil {
		return nil, 0, err
	}
	timestamp = uint64(time.Now().Unix())
	if f.timestamp != "" {
		if timestamp, err = parseTime(f.timestamp); err != nil {
			return nil, 0, err
		}
	}
	key, err = signingKey(f.key)
	return key, timestamp, err
}

// answerFlags are the flags of commands that resolve many questions at once.
type answerFlags struct {
	selectFlags
	lens, cursor string
}

func (f *answerFlags) add(cmd *cobra.Command) {
	f.addExcept(cmd, "predicate", "receipt", "explain")
	flags := cmd.Flags()
	flags.Lookup("subject").Usage = "only subjects with this prefix"
	flags.Lookup("limit").Usage = "maximum number of entries in a list (1 to 1000)"
	flags.StringVar(&f.lens, "lens", "", lensUsage)
	flags.StringVar(&f.cursor, "cursor", "", "continue from the cursor that the previous page printed")
}

func (f *answerFlags) query() (client.Query, error) {
	q, err := f.selectFlags.query()
	q.Lens, q.Cursor = f.lens, f.cursor
	return q, err
}
