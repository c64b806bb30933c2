package limits

import (
	"context"
	"fmt"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/fault"
)

// Config says to which limits a node holds requests, in addition to the rates of API keys.
type Config struct {
	// Meter counts what each principal may use in an hour; nil counts nothing.
	Meter *Meter
	// Breakers keep out for a while who keeps failing; nil keeps out nobody.
	Breakers *Breakers
	// Work makes the first claims of agents that are new and not trusted cost
	// something: the quota of the API key that sends them, or without one a proof of work.
	Work bool
}

// Node is what the limits ask the node, which answers by what it has applied.
type Node interface {
	Now() time.Time
	// LogTime is the time that an entry written now is given, unix seconds.
	LogTime() uint64
	// Trust is how far the cluster trusts an agent, 0 to 1.
	Trust(ctx context.Context, agent assertion.AgentID) (float64, error)
	// Signers returns who has signed an entry; nobody if it is not stored.
	Signers(e assertion.Entry) ([]assertion.AgentID, error)
	// Assertions counts those of an agent, up to most.
	Assertions(ctx context.Context, agent assertion.AgentID, most int) (int, error)
}

// Limits restrict requests to what their senders may use. A request goes through Admit
// on its way in and FinishCharge on its way out, what it writes through AdmitWrite and
// FinishWriteCharge.
type Limits struct {
	Config
	node        Node
	rates       Limiter
	signInRates Limiter // see AdmitSignIn
	signIns     Limiter
	established established
	refused     refusedKeys
	refusals    *prometheus.CounterVec
}

// New makes the limits of a node.
func New(config Config, node Node) *Limits {
	l := &Limits{Config: config, node: node, refusals: prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "stemedb_limit_refusals_total",
		Help: "What this node refused by a limit: the rate of a key, a quota, a missing or bad proof of work, an open circuit breaker. Lines of a batch count one each.",
	}, []string{"limit"})}
	l.refused.byID = map[string]keyRefusal{}
	for _, limit := range []string{byRate, byQuota, byWork, byBreaker} {
		l.refusals.WithLabelValues(limit)
	}
	return l
}

// Collectors are the metrics of the limits.
func (l *Limits) Collectors() []prometheus.Collector {
	return []prometheus.Collector{l.refusals, prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "stemedb_circuit_breakers_open",
		Help: "Circuit breakers that keep an agent, a key or an address out, as this node knows; 0 where there are none.",
	}, func() float64 { return float64(l.Breakers.Open(l.node.Now())) })}
}

// The limits that refuse, as a metric names them.
const (
	byRate    = "rate"
	byQuota   = "quota"
	byWork    = "work"
	byBreaker = "breaker"
)

// Refusal is why a limit refuses a request or an entry.
type Refusal struct {
	Code, Field, Detail, Fix string        // as in a v1.Problem
	Wait                     time.Duration // until it may be sent again, 0 if that depends on something else
	Work                     *v1.WorkDemand
}

func (r *Refusal) Error() string { return r.Code + ": " + r.Detail }

// Unwrap returns the refusal as a client sees it, with the wait rounded up to seconds.
func (r *Refusal) Unwrap() error {
	return &fault.Error{Code: r.Code, Field: r.Field, Detail: r.Detail, Fix: r.Fix, Work: r.Work, RetryAfter: int((r.Wait + time.Second - 1) / time.Second)}
}

// refuse counts a refusal by a limit.
func (l *Limits) refuse(limit string, r Refusal) error {
	l.refusals.WithLabelValues(limit).Inc()
	return &r
}

// AdmitKey holds an API key to its rate, of which this node grants its share.
func (l *Limits) AdmitKey(key *assertion.APIKey, members int) error {
	return l.admitRate(&l.rates, key, members)
}

// How often a key may sign in to the console of one node.
const (
	signInsInARow    = 300
	signInsPerSecond = 1
)

// AdmitSignIn bounds the sign-ins of every API key, because each can be followed by a sign-out,
// which is written to the log. They are also subject to the API key's rate, but counted apart from
// its requests, so that a key with a low rate can still load the page that follows.
func (l *Limits) AdmitSignIn(key *assertion.APIKey, members int) error {
	if err := l.admitRate(&l.signInRates, key, members); err != nil {
		return err
	}
	if wait, ok := l.signIns.take(key.ID, signInsPerSecond, signInsInARow, 1, l.node.Now()); !ok {
		return l.refuse(byRate, Refusal{Code: v1.CodeRateLimited, Wait: wait,
			Detail: fmt.Sprintf("%s has signed in too often", auth.Holder(key)), Fix: "try again in a few seconds"})
	}
	return nil
}

func (l *Limits) admitRate(rates *Limiter, key *assertion.APIKey, members int) error {
	wait, ok := rates.Allow(key, members, l.node.Now())
	if ok {
		return nil
	}
	return l.refuseKey(key, byRate, Refusal{Code: v1.CodeRateLimited, Wait: wait,
		Detail: fmt.Sprintf("the key %s may ask %d times a second over the whole cluster, and each node grants an equal share", key.ID, key.RatePerSecond),
		Fix:    "try another node, wait for Retry-After, or ask an administrator for a higher rate"})
}

// Account is who pays for one request. A nil one has no limits.
type Account struct {
	limits *Limits
	sender Principal
	key    *assertion.APIKey // nil without one
	// breakers is nil if they neither block this request nor learn how it went.
	breakers *Breakers
	// Left is the quota of whoever was charged last, zero if nobody was.
	Left Quota
	// readUnits is what Admit has charged, at the time readAt.
	readUnits uint64
	readAt    time.Time
}

// Admit lets a request in unless its sender is kept out or has too few units left
// for it; a write costs what AdmitWrite charges. key is the request's API key, nil
// if it has none. The account is there with an error too.
func (l *Limits) Admit(ctx context.Context, sender Principal, key *assertion.APIKey, units uint64) (*Account, error) {
	a := &Account{limits: l, sender: sender, key: key}
	isWrite := units == 0
	if isWrite || !l.Lenient(key) {
		a.breakers = l.Breakers
	}

	if wait, ok := a.breakers.Allow(sender, l.node.Now()); !ok {
		return a, a.keptOut(sender, wait)
	}
	if isWrite {
		return a, nil
	}
	at, err := a.charge(ctx, sender, units)
	if err == nil {
		a.readUnits, a.readAt = units, at
	}
	return a, err
}

// AdmitCheck charges the sender for a read that a write needs first. That charge stands whatever becomes of the write.
func (a *Account) AdmitCheck(ctx context.Context) error {
	if a == nil {
		return nil
	}
	_, err := a.charge(ctx, a.sender, costQuery)
	return err
}

// ReduceRead refunds what Admit has charged beyond some units, once a read has turned out to cost only those.
func (a *Account) ReduceRead(units uint64) {
	if a.limits.Meter == nil || units >= a.readUnits {
		return
	}
	refund := a.readUnits - units
	a.limits.Meter.Refund(a.sender, refund, a.readAt)
	a.readUnits = units
	a.Left.Remaining = min(a.Left.Remaining+refund, a.Left.Limit)
}

// FinishCharge tells the sender's breaker how the request went: it failed for a reason,
// it was good, or neither if it says nothing about the sender.
func (a *Account) FinishCharge(failure Reason, good bool) {
	if a == nil {
		return
	}
	breakers, now := a.breakers, a.limits.node.Now()
	switch {
	case failure != 0:
		breakers.Failure(a.sender, failure, now)
	case good:
		breakers.Success(a.sender, now)
	default:
		breakers.Release(a.sender)
	}
}

func (a *Account) keptOut(p Principal, wait time.Duration) error {
	return a.limits.refuseKey(a.key, byBreaker, Refusal{Code: v1.CodeCircuitOpen, Wait: wait,
		Detail: fmt.Sprintf("too many requests of %s failed: it is kept out for a while", p),
		Fix:    "wait for Retry-After, and correct what was refused before"})
}

// charge takes units from what a principal may use, at the time that it returns. To
// ask for more than is left is a failure of the sender, unless the limits are Lenient with it.
func (a *Account) charge(ctx context.Context, p Principal, units uint64) (at time.Time, err error) {
	l := a.limits
	at = l.node.Now()
	if l.Meter == nil {
		return at, nil
	}
	limit, err := l.limitOf(ctx, p, a.key)
	if err != nil {
		return at, err
	}
	var paid bool
	a.Left, paid = l.Meter.Charge(p, units, limit, at)
	if paid {
		return at, nil
	}
	if p == a.sender && !l.Lenient(a.key) {
		l.Breakers.Failure(p, OverQuota, at)
	}
	fix := "wait for Retry-After; a higher trust has a higher quota"
	switch {
	case a.key == nil:
	case assertion.IsPerson(a.key.ID):
		fix = "wait for Retry-After, or ask an administrator for an API key with a higher quota"
	default:
		fix = fmt.Sprintf("wait for Retry-After, or ask an administrator for a higher quota: stemectl keys update %s --quota UNITS", a.key.ID)
	}
	return at, l.refuseKey(a.key, byQuota, Refusal{Code: v1.CodeQuotaExceeded, Wait: time.Unix(int64(a.Left.Reset), 0).Sub(at),
		Detail: fmt.Sprintf("this costs %d units; %s has %d of %d left in this hour", units, p, a.Left.Remaining, a.Left.Limit),
		Fix:    fix})
}

// QuotaOf is what a principal has left, in a request with an API key. The node must have a Meter.
func (l *Limits) QuotaOf(ctx context.Context, p Principal, key *assertion.APIKey) (Quota, error) {
	limit, err := l.limitOf(ctx, p, key)
	return l.Meter.Quota(p, limit, l.node.Now()), err
}

func (l *Limits) limitOf(ctx context.Context, p Principal, key *assertion.APIKey) (_ uint64, err error) {
	var trust float64
	if agent, is := p.Agent(); is {
		trust, err = l.node.Trust(ctx, agent)
	}
	return Limit(p, trust, key), err
}

// Limit is how many units a principal may use in an hour, in a request with an API key, which
// may be nil. trust is that of the principal, if it is an agent.
func Limit(p Principal, trust float64, key *assertion.APIKey) uint64 {
	switch {
	case p.Kind() == AgentKind:
		return TierOf(trust).Quota()
	case HasOwnQuota(key):
		return key.QuotaPerHour
	}
	return BaseQuota
}

// HasOwnQuota reports whether an administrator has set the quota of an API key.
func HasOwnQuota(key *assertion.APIKey) bool { return key != nil && key.QuotaPerHour != 0 }

// PaysAll reports whether the sender with an API key pays for all that it sends, whoever has signed it. Its quota
// is then a limit, which neither further agents nor co-signers get round.
func PaysAll(key *assertion.APIKey) bool { return HasOwnQuota(key) || key != nil && key.AgentID != nil }
