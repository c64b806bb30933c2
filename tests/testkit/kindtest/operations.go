package kindtest

import (
	"fmt"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/trust"
	"github.com/stemedb/stemedb/lens/truth"
)

// newClaim is the operation that has traits. No history is without it.
const newClaim = "claim"

// operations are all that can happen to a database. A step is one of them, drawn by weight.
var operations = []struct {
	name   string
	weight int
	apply  func(*History)
}{
	{newClaim, 70, (*History).state},
	{"many updates", 2, (*History).updateOften},
	{"create if absent", 3, (*History).createIfAbsent},
	{"two signers on a source", 2, (*History).shareSource},
	{"replay", 2, (*History).replay},
	{"job again", 1, (*History).repeatJob},
	{"retraction of a value", 1, (*History).retractValue},
	{"import and updates", 1, (*History).importThenUpdate},
	{"passing alias", 1, (*History).passAlias},
	{"cosignature", 3, (*History).cosign},
	{"retraction", 5, (*History).retract},
	{"replacement", 2, (*History).replace},
	{"restoration", 2, (*History).restore},
	{"review", 3, (*History).review},
	{"vote", 2, (*History).vote},
	{"epoch", 2, (*History).declareEpoch},
	{"source", 1, (*History).describeSource},
	{"source status", 5, (*History).setSourceStatus},
	{"alias", 6, (*History).joinSubjects},
	{"value alias", 6, (*History).joinValues},
	{"schema", 8, (*History).describePredicate},
	{"renaming", 1, (*History).renamePredicate},
	{"decision", 5, (*History).decide},
	{"conditional decision", 2, (*History).decideIf},
	{"decision without basis", 2, (*History).decideWithoutBasis},
	{"decision with an end", 3, (*History).decideUntil},
	{"relapse", 2, (*History).relapse},
	{"shortened period", 3, (*History).shorten},
	{"import", 2, (*History).listInImport},
	{"edition", 4, (*History).loadEdition},
	{"publication", 2, (*History).publishEdition},
	{"undo", 2, (*History).undoImport},
	{"rotation", 2, (*History).rotate},
	{"revocation", 2, (*History).revoke},
	{"slice", 4, (*History).slice},
	{"erasure", 2, (*History).eraseClaim},
	{"erasure of a name", 1, (*History).eraseName},
	{"tombstone", 1, (*History).restoreTombstone},
	{"expiry", 3, (*History).expire},
	{"input of trust", 1, (*History).informTrust},
	{"trust", 1, (*History).computeTrust},
	{"truth", 1, (*History).learnTruth},
	{"bookkeeping", 1, (*History).keepBooks},
}

// updateOften gives a cell more claims than a question lists inline, and than expiry keeps.
func (h *History) updateOften() { h.updateLike(h.earlier()) }

func (h *History) updateLike(c claim) {
	complete := h.weights["set"] > 0 && !h.Random.OneIn(4)
	var claims []claim
	for second := range uint64(24) {
		s := h.plain(cell{c.Subject, c.Predicate, c.source})
		s.signer, s.Confidence, s.SourceClass, s.Timestamp = c.signer, c.Confidence, c.SourceClass, h.now()-23+second
		s.complete = complete
		claims = append(claims, h.signed(s)...)
	}

	if h.write(fmt.Sprintf("%s signs an update in each of the last 24 seconds, like %v", c.signer, c), asEntries(claims)...) {
		h.claims = append(h.claims, claims[0], claims[len(claims)-1]) // more would crowd out the other claims as targets
		h.updates = append(h.updates, claims...)
	}
}

func asEntries(claims []claim) (entries []assertion.Entry) {
	for _, c := range claims {
		entries = append(entries, c.Assertion)
	}
	return entries
}

// replay sends again what a source has said in one second, or one claim of that.
func (h *History) replay() {
	one := h.earlier()
	again := slices.DeleteFunc(slices.Clone(h.claims), func(c claim) bool {
		return c.Subject != one.Subject || c.Predicate != one.Predicate || c.source != one.source || c.Timestamp != one.Timestamp
	})
	if h.Random.OneIn(4) {
		again = []claim{one}
	}
	h.write(fmt.Sprint("send again ", again), asEntries(again)...)
}

func (h *History) cosign() {
	c, signer := h.earlier(), h.signer()
	a := *c.Assertion
	a.Signatures = nil
	a.Sign(h.key(signer), h.now())

	if h.has("quarantine") {
		h.write(fmt.Sprint(signer, " co-signs ", c, ", with a finding"), &assertion.Admitted{Entry: &a, Admission: quarantine()})
		return
	}
	h.write(fmt.Sprint(signer, " co-signs ", c), &a)
}

func (h *History) supersession(c claim, how assertion.SupersessionType, by *assertion.Hash, signer string) *assertion.Supersession {
	s := &assertion.Supersession{Superseded: c.ContentHash(), Type: how, By: by, Reason: h.text(), Timestamp: h.now()}
	s.Sign(h.key(signer))
	return s
}

func (h *History) supersede(c claim, how assertion.SupersessionType, by *assertion.Hash) {
	signer := h.ownerOf(c)
	words := fmt.Sprint(signer, " ", strings.ToLower(how.String()), " ", c)
	if by != nil {
		words += " by " + by.Short()
	}

	var entry assertion.Entry = h.supersession(c, how, by, signer)
	if signer != c.signer && h.Random.OneIn(2) {
		entry, words = byAdmin(entry), words+" as an administrator"
	}
	if h.write(words, entry) && how != assertion.Restores {
		h.withdrawn = append(h.withdrawn, c)
	}
}

func (h *History) retract() { h.supersede(h.earlier(), assertion.Retracts, nil) }

func (h *History) replace() {
	c, by := h.earlier(), h.earlier().ContentHash()
	if by != c.ContentHash() {
		h.supersede(c, Pick(h.Random, assertion.Replaces, assertion.Refines), &by)
	}
}

func (h *History) restore() {
	c := h.earlier()
	if len(h.withdrawn) > 0 && !h.Random.OneIn(5) {
		c = takeOne(h.Random, &h.withdrawn)
	}
	h.supersede(c, assertion.Restores, nil)
}

func (h *History) review() {
	c, approved := h.earlier(), !h.Random.OneIn(3)
	if len(h.suspects) > 0 {
		c = Pick(h.Random, h.suspects...)
	}
	h.write(fmt.Sprint("review ", c, ", approved: ", approved), &assertion.QuarantineReview{Claim: c.ContentHash(), Approved: approved, Reviewer: "admin", Reason: h.text()})
}

func (h *History) vote() {
	c, signer := h.earlier(), h.signer()
	v := &assertion.Vote{AssertionHash: c.ContentHash(), Weight: Pick(h.Random, 1, 0.25, 0), Timestamp: h.now()}
	v.Sign(h.key(signer))
	h.write(fmt.Sprint(signer, " votes ", v.Weight, " on ", c), v)
}

func (h *History) declareEpoch() {
	e, signer := &assertion.Epoch{Name: h.text(), Timestamp: h.now()}, h.signer()
	if len(h.epochs) > 0 {
		e.Supersedes, e.SupersessionType = new(Pick(h.Random, h.epochs...)), Pick(h.Random, assertion.Replaces, assertion.Refines)
	}
	e.Sign(h.key(signer))

	if h.write(fmt.Sprint(signer, " declares the epoch ", e.Hash().Short(), " after ", e.Supersedes), e) {
		h.epochs = append(h.epochs, e.Hash())
	}
}

func (h *History) describeSource() {
	name := h.source()
	h.write("describe the source "+name, &assertion.Source{Hash: Source(name), URI: h.text(), Title: h.text(), SourceClass: assertion.Expert})
}

func (h *History) setSourceStatus() {
	name, retracted := h.earlier().source, h.Random.OneIn(2)
	h.write(fmt.Sprint("the source ", name, " is retracted: ", retracted), &assertion.SourceStatus{Source: Source(name), Retracted: retracted, Reason: h.text()})
}

func (h *History) joinSubjects() { h.join(assertion.Alias{Name: h.subject(), Canonical: h.subject()}) }

func (h *History) joinValues() {
	name := func() string { return strings.TrimPrefix(h.value().String(), "→") }
	h.join(assertion.Alias{Name: name(), Canonical: name(), Predicate: Pick(h.Random, "", h.predicate())})
}

// join stores an alias, or else removes an earlier one.
func (h *History) join(alias assertion.Alias) {
	if len(h.aliases) > 0 && (alias.Name == alias.Canonical || h.Random.OneIn(4)) {
		alias = takeOne(h.Random, &h.aliases)
		alias.Removed = true
	}
	if alias.Name == alias.Canonical {
		return
	}

	if h.write(fmt.Sprintf("the alias %+v", alias), &alias) && !alias.Removed {
		h.aliases = append(h.aliases, alias)
	}
}

func (h *History) describePredicate() {
	if h.Random.OneIn(4) {
		h.changeSchema()
		return
	}

	p := Pick(h.Random, assertion.Schema{}, assertion.Schema{}, assertion.Schema{}, assertion.Schema{LooseText: true},
		assertion.Schema{Type: assertion.TypeNumber, Unit: "mg"}, assertion.Schema{Type: assertion.TypeNumber, Unit: "mg", Tolerance: "1"},
		assertion.Schema{Type: assertion.TypeEntity}, assertion.Schema{Type: assertion.TypeCode}, assertion.Schema{Type: assertion.TypeDate})
	p.Name, p.Description, p.Values = h.predicate(), h.text(), assertion.ValuesOne
	switch h.Random(3) {
	case 1:
		p.Values = assertion.ValuesMany
	case 2:
		p.Changes, p.RivalsWithin = true, Pick(h.Random, "", "0s", "10s")
	}

	if other := h.predicate(); other != p.Name && !h.Random.OneIn(3) {
		p.Aliases = []string{other}
	}
	p.Decay = Pick(h.Random, "", "", "none", "3d", "30d")
	p.Prefer = Pick(h.Random, nil, nil, []string{}, slices.Compact([]string{h.source(), h.source()}))
	p.Lens = Pick(h.Random, "", "", assertion.DefaultLens, "recency")
	if h.Random.OneIn(8) {
		p = assertion.Schema{Name: p.Name, Values: assertion.ValuesOne, Removed: true}
	}
	h.write(fmt.Sprintf("the schema %+v", p), &p)
}

// renamePredicate makes a predicate an alias of another, with a schema that leaves the standing rules to the node.
// Mostly the old name has some, and the new one has none.
func (h *History) renamePredicate() {
	old, name := h.predicate(), h.predicate()
	if old == name {
		return
	}

	if !h.Random.OneIn(4) {
		h.write("remove the schema of "+name, &assertion.Schema{Name: name, Values: assertion.ValuesOne, Removed: true})
		ruled := &assertion.Schema{Name: old, Values: assertion.ValuesOne, Prefer: []string{h.source()}, Lens: Pick(h.Random, "", "", "recency")}
		h.write(fmt.Sprintf("the schema %+v", *ruled), ruled)
	}

	renamed := &assertion.Schema{Name: name, Aliases: []string{old}, Values: assertion.ValuesOne, Changes: h.Random.OneIn(3)}
	h.Note("rename %s to %s, which changes: %t", old, name, renamed.Changes)
	h.outcome(h.driver.Decide(renamed))
}

// settlement is mostly on a question that has a claim. It may deny a value, or reopen the question.
func (h *History) settlement() (_ *assertion.Settlement, words string) {
	s := &assertion.Settlement{Subject: h.subject(), Predicate: h.predicate(), Value: new(h.value()), Reason: h.text(), By: h.text()}
	c := h.earlier()
	if !h.Random.OneIn(3) {
		s.Subject, s.Predicate = c.Subject, c.Predicate
		if h.Random.OneIn(2) {
			s.Value, s.Evidence = &c.Object, []assertion.Hash{c.ContentHash()}
		}
	}

	if h.Random.OneIn(6) {
		s.Value, s.Evidence = nil, nil
		return s, fmt.Sprint("reopen ", s.Subject, " ", s.Predicate)
	}
	s.Denied = h.Random.OneIn(8)
	return s, fmt.Sprintf("settle %s %s on %s, denied: %t, citing %d claims", s.Subject, s.Predicate, s.Value, s.Denied, len(s.Evidence))
}

// decided notes the log index of a decision if it was stored.
func (h *History) decided(s *assertion.Settlement, stored bool) {
	if h.outcome(stored) {
		_, h.lastDecisions[assertion.Question{Subject: s.Subject, Predicate: s.Predicate}] = h.driver.Now()
	}
}

func (h *History) decide() {
	s, words := h.settlement()
	h.Note("%s", words)
	h.decided(s, h.driver.Decide(s))
}

func (h *History) decideIf() {
	s, words := h.settlement()
	last := h.lastDecisions[assertion.Question{Subject: s.Subject, Predicate: s.Predicate}]
	h.Note("%s, if the last decision is %d", words, last)
	h.decided(s, h.driver.Decide(s.If(last)))
}

// decideUntil is off where periods are, since it too changes an answer without a write.
func (h *History) decideUntil() {
	s, words := h.settlement()
	if h.weights["period"] == 0 || s.Value == nil {
		return
	}

	s.ValidUntil = h.now() + Pick[uint64](h.Random, 1, 2, 4, 1000)*h.Profile.Span
	h.Note("%s, until %d", words, s.ValidUntil)
	h.decided(s, h.driver.Decide(s))
}

// decideWithoutBasis decides as versions before 0.4 did.
func (h *History) decideWithoutBasis() {
	s, words := h.settlement()
	s.Denied = false
	h.Note("%s, without a basis", words)
	h.decided(s, h.driver.Write(s))
}

// importer signs the steps of an import. That is mostly the same signer for one source.
func (h *History) importer(source string) string {
	if h.Random.OneIn(8) {
		return h.signer()
	}
	return h.Profile.Signers[int(Source(source)[0])%len(h.Profile.Signers)]
}

func (h *History) listInImport() { h.list(h.earlier()) }

func (h *History) list(c claim) {
	signer := h.ownerOf(c)
	step := &assertion.ImportStep{Import: Source(h.newID()), Source: c.SourceHash, Hashes: []assertion.Hash{c.ContentHash()}, Timestamp: h.now(), File: h.text(),
		Action: Pick(h.Random, assertion.ImportAdded, assertion.ImportAdded, assertion.ImportRepeated, assertion.ImportRestored)}
	step.Sign(h.key(signer))

	if h.write(fmt.Sprint("an import by ", signer, " has ", step.Action, " ", c), step) {
		h.imports[c.source] = append(h.imports[c.source], step)
	}
}

// edition is a source's next one, which may add a claim and withdraw one.
type edition struct {
	source, words string
	id            assertion.Hash
	added         []claim
	// records are the added claims and the steps, of which the edition itself is the last.
	records []assertion.Entry
}

func (h *History) nextEdition(source string) *edition {
	e, signer, date := &edition{source: source, id: Source(h.newID())}, h.importer(source), h.now()-Pick(h.Random, h.Profile.Ages...)
	add := func(step assertion.ImportStep) assertion.Hash {
		step.Import, step.Source, step.Timestamp = e.id, Source(source), date
		step.Sign(h.key(signer))
		e.records = append(e.records, &step)
		return step.Hash()
	}

	if h.Random.OneIn(2) {
		s := h.plain(cell{h.subject(), h.predicate(), source})
		s.signer, s.Timestamp = signer, date
		e.added = h.signed(s)
		e.records = asEntries(e.added)
		add(assertion.ImportStep{Action: assertion.ImportAdded, Hashes: []assertion.Hash{e.added[0].ContentHash()}})
	}

	last := assertion.ImportStep{Action: assertion.ImportEdition, Last: true, Position: uint64(slices.Index(h.Profile.Sources, source))}
	if h.Random.OneIn(6) {
		last.Position, last.KeepsDates = uint64(h.Random(4)), h.Random.OneIn(2)
	}
	e.words = fmt.Sprintf("an edition of %s by %s, dated %d, at position %d, keeping dates: %t, adds %v", source, signer, date, last.Position, last.KeepsDates, e.added)

	own := slices.DeleteFunc(slices.Clone(h.claims), func(c claim) bool { return c.source != source || c.signer != signer })
	if len(own) > 0 && h.Random.OneIn(2) {
		gone := Pick(h.Random, own...)
		last.Hashes = []assertion.Hash{add(assertion.ImportStep{Action: assertion.ImportGone, Hashes: []assertion.Hash{gone.ContentHash()}})}
		e.words += fmt.Sprint(" and withdraws ", gone)
	}
	add(last)
	return e
}

func (h *History) remember(e *edition) {
	h.claims = append(h.claims, e.added...)
	for _, record := range e.records {
		if step, ok := record.(*assertion.ImportStep); ok && step.Action != assertion.ImportGone {
			h.imports[e.source] = append(h.imports[e.source], step)
		}
	}
}

func (h *History) loadEdition() { h.loadEditionOf(h.source()) }

func (h *History) loadEditionOf(source string) {
	e := h.nextEdition(source)
	if h.write(e.words, e.records...) {
		h.remember(e)
	}
}

// publishEdition stages an edition and publishes it, which later slices may have to finish.
func (h *History) publishEdition() {
	e := h.nextEdition(h.source())
	var staged []assertion.Entry
	for _, record := range e.records {
		staged = append(staged, &assertion.Admitted{Entry: record, Admission: assertion.Admission{Member: &assertion.Membership{Import: e.id, Staged: true}}})
	}
	h.write("stage "+e.words, staged...)

	if h.write("publish it", &assertion.Publication{Stage: e.id, Action: assertion.Publish}) {
		h.remember(e)
		h.slice()
	}
}

func (h *History) undoImport() {
	source := h.source()
	steps := h.imports[source]
	if len(steps) == 0 {
		return
	}

	last, signer := steps[len(steps)-1], h.importer(source)
	undo := &assertion.ImportStep{Import: last.Import, Source: last.Source, Action: assertion.ImportUndo, Hashes: []assertion.Hash{last.Hash()}, Timestamp: h.now()}
	undo.Sign(h.key(signer))
	words, entry := fmt.Sprint(signer, " undoes the last step of ", source, ", ", last.Action), assertion.Entry(undo)
	if h.Random.OneIn(3) {
		words, entry = words+", as an administrator", byAdmin(undo)
	}

	h.write(words, entry)
	h.imports[source] = steps[:len(steps)-1]
}

// rotate gives a signer a new key, or names another signer's key as the successor.
func (h *History) rotate() {
	signer, heir := h.signer(), h.signer()
	s := &assertion.Succession{Timestamp: h.now()}
	if heir != signer && h.Random.OneIn(2) {
		s.Sign(h.key(signer), h.key(heir))
		if h.write(heir+" succeeds "+signer, s) {
			h.heirs = append(h.heirs, heir)
		}
		return
	}

	s.Sign(h.key(signer), nthKey(signer, h.keys[signer]+1))
	if h.write(signer+" rotates the key", s) {
		h.keys[signer]++
	}
}

// revoke revokes a present or former key. Those who may have lost their keys by that go on with new ones.
func (h *History) revoke() {
	signer := h.signer()
	n := h.keys[signer] - h.Random(h.keys[signer]+1)
	r := &assertion.Revocation{AgentID: assertion.AgentOf(nthKey(signer, n)), Timestamp: h.now()}
	if h.Random.OneIn(4) {
		r.Sign(nthKey(signer, n))
		h.write(fmt.Sprintf("key %d of %s revokes itself", n, signer), r)
	} else {
		r.After = new(assertion.LogPoint(assertion.EndOf(h.recentIndex())))
		h.write(fmt.Sprintf("revoke key %d of %s after entry %d", n, signer, r.After.Index), byAdmin(r))
	}

	h.state() // which may be refused now
	for _, name := range append(h.heirs, signer) {
		h.keys[name]++
	}
	h.heirs = nil
}

func (h *History) slice() {
	steps := Pick(h.Random, AllSteps, AllSteps, 60, 20, 1)
	h.Note("a slice of %d steps", steps)
	h.driver.Slice(steps)
}

func (h *History) eraseClaim() {
	c := h.earlier()
	h.Note("erase %v", c)
	h.driver.Erase([]assertion.Hash{c.ContentHash()}, nil, nil)
}

// eraseName erases a prefix of subjects, or a name that is in use as a subject, a predicate or a value.
func (h *History) eraseName() {
	c := h.earlier()
	if team, _, found := strings.Cut(c.Subject, "/"); found && h.Random.OneIn(2) {
		h.Note("erase the prefix %s/", team)
		h.driver.Erase(nil, nil, []string{team + "/"})
		return
	}

	name := Pick(h.Random, c.Subject, c.Subject, c.Predicate, strings.TrimPrefix(c.Object.String(), "→"))
	h.Note("erase the name %s", name)
	h.driver.Erase(nil, []string{name}, nil)
}

// restoreTombstone writes what a backup or an export has in the place of an erased retraction.
func (h *History) restoreTombstone() {
	c := h.earlier()
	h.write(fmt.Sprint("the tombstone of a retraction of ", c), assertion.TombstoneOf(h.supersession(c, assertion.Retracts, nil, c.signer)))
}

// expire sweeps. If expiry is off it turns it on first, and now and then it changes the setting.
func (h *History) expire() {
	if h.weights["many updates"] > 0 && h.Random.OneIn(2) { // or else hardly anything would expire in a short history
		h.updateOften()
	}

	if !h.expires || h.Random.OneIn(4) {
		setting := new(assertion.Expiry)
		if !h.expires || h.Random.OneIn(2) {
			setting.Seconds, setting.Prefixes = Pick(h.Random, 10, 10, h.Profile.Span), Pick(h.Random, nil, nil, []string{h.subject()})
			setting.Horizon = h.now() - setting.Seconds
		}
		h.write(fmt.Sprintf("set expiry to %d seconds for %q", setting.Seconds, setting.Prefixes), setting)
		h.expires = setting.Seconds > 0
	}

	h.Note("sweep")
	h.driver.Sweep()
}

func (h *History) informTrust() {
	signer, other := h.signer(), h.signer()
	agent := assertion.AgentOf(h.key(other))
	switch {
	case h.Random.OneIn(2):
		label := &assertion.Label{Subject: h.subject(), Predicate: h.predicate(), Object: h.value()}
		h.write(fmt.Sprint("the gold label ", label.Subject, " ", label.Predicate, " ", label.Object), label)
	case signer == other:
		h.write("trust starts from "+other, &assertion.Seeds{Agents: []assertion.AgentID{agent}})
	default:
		e := &assertion.Endorsement{Endorsed: agent, Weight: 1, Timestamp: h.now()}
		e.Sign(h.key(signer))
		h.write(signer+" endorses "+other, e)
	}
}

func (h *History) computeTrust() {
	time, index := h.driver.Now()
	in := trust.Input{Index: index, At: time}
	for range h.Random(5) {
		in.Verdicts = append(in.Verdicts, trust.Verdict{Agent: assertion.AgentOf(h.key(h.signer())), Predicate: h.predicate(), Right: h.Random.OneIn(2), At: time})
	}
	scores, err := trust.Compute(in)
	h.must(err)

	data, err := scores.Encode()
	h.must(err)
	h.write("new scores of trust", &assertion.Computed{Of: assertion.KindTrust, Index: index, Data: data})
}

func (h *History) learnTruth() {
	b := truth.NewBuilder(nil)
	for _, c := range h.claims {
		b.Add(&assertion.Claim{Assertion: *c.Assertion, SignatureCommits: make([]assertion.Commit, len(c.Signatures))})
	}
	time, index := h.driver.Now()
	model, err := b.Learn(index, time)
	h.must(err)

	data, err := model.Encode()
	h.must(err)
	h.write("a new model of the truth lens", &assertion.Computed{Of: assertion.KindTruth, Index: index, Data: data})
}

// keepBooks writes what a node records for itself, and what bears on no answer.
func (h *History) keepBooks() {
	id := h.newID()
	entry := Pick[assertion.Entry](h.Random,
		new(assertion.Clock),
		&assertion.NodeKey{NodeID: "node1", Key: assertion.AgentOf(nthKey("node", h.Random(2)))},
		&assertion.APIKey{ID: id, Revision: 1, Name: "a reader", Role: assertion.RoleReadOnly, Secret: Source(id), CreatedAt: h.now()},
		&assertion.SignOut{Identity: "reader", Through: h.now()},
		&assertion.AuditEvent{ID: id, At: h.now(), By: assertion.Actor{Type: assertion.ActorOperator, ID: "operator"}, Node: "node1", Topic: assertion.ActLabel, Action: "create", Subject: h.subject()})
	h.write("a record of the kind "+entry.Kind().String(), entry)
}
