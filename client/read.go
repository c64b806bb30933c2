package client

import (
	"context"
	"fmt"
	"iter"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/text/incomplete"
	"github.com/stemedb/stemedb/internal/text/unixtime"
)

// Consistency is how fresh a read must be. The zero value is linearizable.
type Consistency struct {
	// Level is linearizable, bounded or local; empty is linearizable.
	Level string
	// MaxStale bounds the staleness of a bounded read.
	MaxStale time.Duration
	// MinIndex makes the node wait until it has applied that log index.
	MinIndex uint64
	// ClusterID is the cluster that MinIndex or a position is from. Any other cluster,
	// such as a restored one, refuses the read with v1.CodeHistoryMismatch.
	ClusterID string
}

// Query selects claims and says how they are read. The zero value selects all.
type Query struct {
	// Subject is exact, or a prefix if it ends in *.
	Subject, Predicate string
	Lifecycles         []assertion.Lifecycle // nil: neither Deprecated nor Rejected
	Epoch              *assertion.Hash
	SourceClass        *assertion.SourceClass
	Agent              *assertion.AgentID
	Source             *assertion.Hash
	MinConfidence      float64
	// SourceName is the name that Source was made from. With it, a list of claims also has those of the texts with that name.
	SourceName string
	// Lens resolves one question; it needs Subject and Predicate. It outranks the standing rules of
	// the predicate, unless it is assertion.DefaultLens.
	Lens string
	// AsOf and KnownAt choose a past state, unix seconds: claims made by then, and
	// what was committed by then.
	AsOf, KnownAt *uint64
	// IncludeSuperseded and IncludeRetracted show what is left out otherwise.
	IncludeSuperseded, IncludeRetracted bool
	// IncludeQuarantined also shows the claims that await a review, or were rejected.
	IncludeQuarantined bool
	// NoImported makes a plain list of claims leave out those of the keys with which sources were imported.
	NoImported bool
	// NoAliases reads a question under the one name only.
	NoAliases bool
	// Tolerance ("0.5", "1%") and Hierarchy count values as one that differ only
	// so far (docs/use/lenses.md).
	Tolerance string
	Hierarchy bool
	// Decay is how evidence ages: "class", "none", or a half-life as in "180d"; "" leaves
	// it to the predicate's description. AgentVoices counts every signer on a source as a
	// voice of its own (docs/use/answers.md).
	Decay       string
	AgentVoices bool
	// Explain asks for the voices behind the answer.
	Explain bool
	// Receipt asks for the node's signed statement of the answer.
	Receipt bool
	// OmitPreviously makes Answer leave out the values that held before, which is much quicker for a question that
	// is often updated.
	OmitPreviously bool
	// Since makes Answer, Find and Table say since when each answer has had its value. It cannot be combined with AsOf.
	Since bool
	// Sort is the order of Conflicts: v1.SortByConflict, the default, v1.SortByDissent or v1.SortByTruth.
	Sort string
	// OmitSettled makes Conflicts leave out the questions whose verdict is settled.
	OmitSettled bool
	// Outvoted makes Conflicts list only the questions on which a preferred source is outvoted.
	Outvoted bool
	// Verdicts makes Conflicts keep only the questions that have one of these, and Table the rows.
	Verdicts []string
	// OnlyChanged makes Diff and Changes leave out the questions whose answer stayed the same.
	OnlyChanged bool
	// AllEvents makes Watch also yield retractions, erasures and whatever else may make a selected claim count or
	// stop counting, each with its v1.Event.Questions. A program that keeps a copy needs it.
	AllEvents bool
	// Limit is 1 to 1000; 0 is the server's default.
	Limit  int
	Cursor string
	Consistency
}

func (c *Client) values(q Query) url.Values {
	v := url.Values{}
	set := func(name, value string) {
		if value != "" {
			v.Set(name, value)
		}
	}
	set("subject", q.Subject)
	set("predicate", q.Predicate)
	stages := ""
	for _, s := range q.Lifecycles {
		if stages != "" {
			stages += ","
		}
		stages += s.String()
	}
	set("lifecycle", stages)
	if q.Epoch != nil {
		set("epoch", q.Epoch.String())
	}
	if q.SourceClass != nil {
		set("source_class", q.SourceClass.String())
	}
	if q.Agent != nil {
		set("agent_id", q.Agent.String())
	}
	if q.Source != nil && *q.Source == SourceHash(q.SourceName) {
		set("source", q.SourceName)
	} else if q.Source != nil {
		set("source_hash", q.Source.String())
	}
	if q.MinConfidence > 0 {
		set("min_confidence", strconv.FormatFloat(q.MinConfidence, 'g', -1, 64))
	}
	set("lens", q.Lens)
	set("tolerance", q.Tolerance)
	set("decay", q.Decay)
	if q.AgentVoices {
		set("voices", "agents")
	}
	for name, at := range map[string]*uint64{"as_of": q.AsOf, "known_at": q.KnownAt} {
		if at != nil {
			set(name, unixtime.Parameter(*at))
		}
	}
	if q.NoImported {
		set("imported", "false")
	}
	var include []string
	if q.IncludeSuperseded {
		include = append(include, "superseded")
	}
	if q.IncludeRetracted {
		include = append(include, "retracted")
	}
	if q.IncludeQuarantined {
		include = append(include, "quarantined")
	}
	set("include", strings.Join(include, ","))
	for name, on := range map[string]bool{"hierarchy": q.Hierarchy, "explain": q.Explain, "receipt": q.Receipt} {
		if on {
			set(name, "true")
		}
	}
	if q.NoAliases {
		set("aliases", "false")
	}
	if q.Limit > 0 {
		set("limit", strconv.Itoa(q.Limit))
	}
	set("cursor", q.Cursor)
	c.freshness(v, q.Consistency)
	return v
}

func (c *Client) freshness(v url.Values, want Consistency) {
	if want.Level != "" {
		v.Set("consistency", want.Level)
	}
	if want.MaxStale > 0 {
		v.Set("max_stale", want.MaxStale.String())
	}
	if want.ClusterID != "" {
		v.Set("cluster_id", want.ClusterID)
	}
	v["min_index"] = nil // not sent, but tells afterSeen that the route takes one
	if want.MinIndex > 0 {
		v.Set("min_index", strconv.FormatUint(want.MinIndex, 10))
	}
}

func get[T any](ctx context.Context, c *Client, path string, query url.Values) (*T, error) {
	return exchange[T](ctx, c, call{method: http.MethodGet, path: path, query: query}, nil)
}

// Get returns the claim of a hash with everything that bears on it.
func (c *Client) Get(ctx context.Context, h assertion.Hash, want Consistency) (*v1.AssertionDetail, error) {
	v := url.Values{}
	c.freshness(v, want)
	return get[v1.AssertionDetail](ctx, c, "/v1/assertions/"+h.String(), v)
}

// Query returns one page of claims, newest first, and with a lens what it makes
// of them.
func (c *Client) Query(ctx context.Context, q Query) (*v1.QueryResponse, error) {
	return get[v1.QueryResponse](ctx, c, "/v1/query", c.values(q))
}

// All walks every claim that q selects, page by page, until the end or the
// first error. The client logs a warning if the list lacks claims that have expired.
func (c *Client) All(ctx context.Context, q Query) iter.Seq2[*v1.Assertion, error] {
	return func(yield func(*v1.Assertion, error) bool) {
		warner := c.warnings.ofIncomplete(ctx)
		c.claims(ctx, q, func(page *v1.QueryResponse) { warner.Warn(incomplete.Own(page)...) })(yield)
	}
}

// claims is All without the warning. It shows each page to onPage, unless that is nil.
func (c *Client) claims(ctx context.Context, q Query, onPage func(*v1.QueryResponse)) iter.Seq2[*v1.Assertion, error] {
	return func(yield func(*v1.Assertion, error) bool) {
		q := q
		for {
			page, err := c.Query(ctx, q)
			if err != nil {
				yield(nil, err)
				return
			}
			if onPage != nil {
				onPage(page)
			}

			for i := range page.Assertions {
				if !yield(&page.Assertions[i], nil) {
					return
				}
			}
			if page.NextCursor == "" {
				return
			}
			q.Cursor = page.NextCursor
		}
	}
}

// Resolve asks a lens for the answer to one question.
func (c *Client) Resolve(ctx context.Context, lens string, q Query) (*v1.Resolution, error) {
	q.Lens = lens
	answer, err := c.Query(ctx, q)
	if err != nil {
		return nil, err
	}
	if answer.Resolution == nil {
		return nil, fmt.Errorf("the answer holds no resolution for the lens %q", lens)
	}
	return answer.Resolution, nil
}

// Answer returns the answer to one question, with its verdict and sources. Without q.Lens the
// standing rules of the predicate apply.
func (c *Client) Answer(ctx context.Context, q Query) (*v1.AnswerResponse, error) {
	v := c.values(q)
	if q.OmitPreviously {
		v.Set("previously", "false")
	}
	if q.Since {
		v.Set("since", "true")
	}
	return get[v1.AnswerResponse](ctx, c, "/v1/answer", v)
}

// Skeptic returns every value of one question with its share, and how contested
// the question is.
func (c *Client) Skeptic(ctx context.Context, q Query) (*v1.SkepticResponse, error) {
	return get[v1.SkepticResponse](ctx, c, "/v1/skeptic", c.values(q))
}

// Layered returns the answer of each source class to one question.
func (c *Client) Layered(ctx context.Context, q Query) (*v1.LayeredResponse, error) {
	return get[v1.LayeredResponse](ctx, c, "/v1/layered", c.values(q))
}

// Health asks one particular node, by its place among the endpoints, for its
// state.
func (c *Client) Health(ctx context.Context, endpoint int) (*v1.Health, error) {
	return ask[v1.Health](ctx, c, endpoint, "/v1/health", nil)
}

// Ready asks one particular node whether it should receive requests. A node
// that should not answers with an *Error whose Checks say why.
func (c *Client) Ready(ctx context.Context, endpoint int) (*v1.Readiness, error) {
	return ask[v1.Readiness](ctx, c, endpoint, "/readyz", url.Values{"verbose": {"true"}})
}

// Live asks one particular node whether its process answers.
func (c *Client) Live(ctx context.Context, endpoint int) (*v1.Liveness, error) {
	return ask[v1.Liveness](ctx, c, endpoint, "/livez", nil)
}

// Cluster asks one particular node for the cluster as it sees it.
func (c *Client) Cluster(ctx context.Context, endpoint int) (*v1.Cluster, error) {
	return ask[v1.Cluster](ctx, c, endpoint, "/v1/cluster", nil)
}

// ask sends a request to one node, once.
func ask[T any](ctx context.Context, c *Client, endpoint int, path string, query url.Values) (*T, error) {
	if endpoint < 0 || endpoint >= len(c.endpoints) {
		return nil, c.noEndpoint(endpoint)
	}
	out := new(T)
	if err := c.try(ctx, c.endpoints[endpoint], longestSilence, call{method: http.MethodGet, path: path, query: query}, out); err != nil {
		return nil, err
	}
	return out, nil
}

// Document returns the body of one node's answer as it came: /metrics,
// /openapi.json or /docs.
func (c *Client) Document(ctx context.Context, endpoint int, path string) ([]byte, error) {
	if endpoint < 0 || endpoint >= len(c.endpoints) {
		return nil, c.noEndpoint(endpoint)
	}
	var body []byte
	err := c.try(ctx, c.endpoints[endpoint], longestSilence, call{method: http.MethodGet, path: path}, &body)
	return body, err
}

func (c *Client) noEndpoint(endpoint int) error {
	return fmt.Errorf("there is no endpoint %d: the client has %d", endpoint, len(c.endpoints))
}

// Constraints returns what a subject must use, must not use and requires.
func (c *Client) Constraints(ctx context.Context, q Query) (*v1.ConstraintsResponse, error) {
	return get[v1.ConstraintsResponse](ctx, c, "/v1/constraints", c.values(q))
}

// Trace returns where a claim comes from, to a distance of depth claims.
func (c *Client) Trace(ctx context.Context, h assertion.Hash, depth int, q Query) (*v1.TraceResponse, error) {
	v := c.values(q)
	v.Set("depth", strconv.Itoa(depth))
	return get[v1.TraceResponse](ctx, c, "/v1/trace/"+h.String(), v)
}

// Diff returns what changed on q's subject between two times, unix seconds,
// along the axis known_at or, if asOf, as_of.
func (c *Client) Diff(ctx context.Context, q Query, from, to uint64, asOf bool) (*v1.DiffResponse, error) {
	v := c.diffValues(q, from)
	v.Set("to", unixtime.Parameter(to))
	if asOf {
		v.Set("axis", "as_of")
	}
	return get[v1.DiffResponse](ctx, c, "/v1/diff", v)
}

// Conflicts returns one page of the questions on which sources disagree, each with its answer.
// q's Subject, Predicate, Source and OmitSettled select among them, and its Sort orders them.
func (c *Client) Conflicts(ctx context.Context, q Query) (*v1.ConflictsResponse, error) {
	v := c.values(q)
	if q.Sort != "" {
		v.Set("sort", q.Sort)
	}
	if len(q.Verdicts) > 0 {
		v.Set("verdict", strings.Join(q.Verdicts, ","))
	}
	if q.Outvoted {
		v.Set("outvoted", "true")
	}
	if q.OmitSettled {
		v.Set("settled", "false")
	}
	return get[v1.ConflictsResponse](ctx, c, "/v1/conflicts", v)
}

// Subjects returns one page of the subjects that begin with a prefix.
func (c *Client) Subjects(ctx context.Context, prefix string, q Query) (*v1.SubjectsResponse, error) {
	v := c.values(q)
	if prefix != "" {
		v.Set("prefix", prefix)
	}
	return get[v1.SubjectsResponse](ctx, c, "/v1/subjects", v)
}

// Lenses returns every lens with its rule and formula.
func (c *Client) Lenses(ctx context.Context) (*v1.LensesResponse, error) {
	return get[v1.LensesResponse](ctx, c, "/v1/lenses", nil)
}

// Source returns one source with its content.
func (c *Client) Source(ctx context.Context, h assertion.Hash, q Query) (*v1.SourceResponse, error) {
	return get[v1.SourceResponse](ctx, c, "/v1/sources/"+h.String(), c.values(q))
}

// Sources returns one page of the registered sources.
func (c *Client) Sources(ctx context.Context, q Query) (*v1.SourcesResponse, error) {
	return get[v1.SourcesResponse](ctx, c, "/v1/sources", c.values(q))
}

// Impact returns what rests on a source, under q's lens.
func (c *Client) Impact(ctx context.Context, h assertion.Hash, q Query) (*v1.ImpactResponse, error) {
	return get[v1.ImpactResponse](ctx, c, "/v1/sources/"+h.String()+"/impact", c.values(q))
}

// Concept returns one entity by a name of it.
func (c *Client) Concept(ctx context.Context, name string, q Query) (*v1.ConceptResponse, error) {
	return get[v1.ConceptResponse](ctx, c, "/v1/concepts/"+url.PathEscape(name), c.values(q))
}

// Aliases returns one page of the aliases that hold.
// With q.Predicate it lists those that hold for only that predicate, or with "*" for any one predicate.
func (c *Client) Aliases(ctx context.Context, q Query) (*v1.AliasesResponse, error) {
	return get[v1.AliasesResponse](ctx, c, "/v1/concepts/aliases", c.values(q))
}

// NewestRowAlias lists at most one alias, which has the newest row key of the job that matches records under a
// prefix.
func (c *Client) NewestRowAlias(ctx context.Context, prefix string) (*v1.AliasesResponse, error) {
	v := c.values(Query{})
	v.Set("newest_row", prefix)
	return get[v1.AliasesResponse](ctx, c, "/v1/concepts/aliases", v)
}

// Trust returns how far an agent is trusted, on q's predicate if it names one.
func (c *Client) Trust(ctx context.Context, agent assertion.AgentID, q Query) (*v1.TrustResponse, error) {
	return get[v1.TrustResponse](ctx, c, "/v1/trust/"+agent.String(), c.values(q))
}

// Gold returns the gold labels and the seeds.
func (c *Client) Gold(ctx context.Context, q Query) (*v1.GoldResponse, error) {
	return get[v1.GoldResponse](ctx, c, "/v1/admin/gold", c.values(q))
}

// NodeKeys returns the keys that nodes sign with.
func (c *Client) NodeKeys(ctx context.Context, want Consistency) (*v1.NodeKeysResponse, error) {
	v := url.Values{}
	c.freshness(v, want)
	return get[v1.NodeKeysResponse](ctx, c, "/v1/cluster/keys", v)
}
