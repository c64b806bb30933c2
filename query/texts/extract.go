package texts

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/erasure"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/internal/memory/chat"
	"github.com/stemedb/stemedb/internal/memory/extracted"
	"github.com/stemedb/stemedb/internal/memory/prose"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/records"
)

// extraction is one call of Extract.
type extraction struct {
	query.Reader
	agent assertion.AgentID
	// passages are the visible ones of the request, and text is their words.
	passages []*assertion.Claim
	text     []string
	// byAssistant says for each of them whether the assistant has said it.
	byAssistant []bool
	out         *v1.ExtractResponse
	// histories include the claims that were drafted so far.
	histories map[assertion.Question]*history
	// erasures are in the order of the log, and have only their blocks on single values.
	erasures []assertion.Recorded[*assertion.Erasure]
	// blocksFrom has the blocks of the erasures from an index on, once a claim has needed them.
	blocksFrom map[int]*erasure.Blocks
	// misquoted are the quotations of the reply that were not found.
	misquoted []string
	// mayForget says that the client carries out requests to forget, and requested has the hashes of those in out.
	mayForget bool
	requested map[assertion.Hash]bool
}

// Extract is the node's part in extracting claims from stored passages. Without a reply it says what
// to ask a model, and with one it returns the claims for the agent to sign.
func Extract(r query.Reader, req v1.ExtractRequest) (*v1.ExtractResponse, error) {
	x := extraction{Reader: r, agent: req.AgentID, histories: map[assertion.Question]*history{}, mayForget: req.Forget, requested: map[assertion.Hash]bool{},
		out: &v1.ExtractResponse{Claims: []v1.ExtractedClaim{}, Index: r.Index()}}
	if err := x.readPassages(req.Passages); err != nil || len(x.passages) == 0 {
		return x.out, err
	}
	if req.Reply == nil {
		return x.out, x.ask(&x.out.Messages, req, "")
	}
	items, problem := prose.ReadReply(*req.Reply)
	if problem != nil {
		x.out.Malformed = problem.Error()
		return x.out, x.ask(&x.out.Messages, req, prose.AskAgain(problem))
	}
	if err := x.draft(items, req.Exact); err != nil {
		return nil, err
	}
	if x.mayForget && x.isConversation() {
		if err := x.renewRequests(); err != nil {
			return nil, err
		}
	}

	if len(x.misquoted) == 0 {
		return x.out, nil
	}
	return x.out, x.ask(&x.out.Retry, req, prose.AskForQuotations(x.misquoted))
}

// ask makes the messages for the model. An objection to its reply follows that reply, within the same budget.
func (x *extraction) ask(into *[]v1.ModelMessage, req v1.ExtractRequest, objection string) error {
	room := prose.Room(req.PromptBudget)
	var again []v1.ModelMessage
	if objection != "" {
		again = []v1.ModelMessage{
			{Role: "assistant", Content: prose.Abridge(cmp.Or(*req.Reply, "…"), room/5)},
			{Role: "user", Content: prose.Abridge(objection, room/5)},
		}
		room -= prose.Tokens(again[0].Content) + prose.Tokens(again[1].Content)
	}
	material, err := x.material(room)
	offersForget := x.mayForget && x.isConversation()
	x.out.Schema = prose.Schema(offersForget)
	*into = append([]v1.ModelMessage{{Role: "system", Content: prose.InstructionsWith(req.Instructions, offersForget)}, {Role: "user", Content: material.String()}}, again...)
	return err
}

// readPassages keeps quarantined and forgotten passages from the model. It does get one that a request in an earlier
// part has retracted, whose other facts would otherwise be lost.
func (x *extraction) readPassages(hashes []assertion.Hash) error {
	for _, h := range hashes {
		claim, err := records.ClaimUntil(x.Reader, h, query.Forever)
		if err != nil {
			return err
		}
		text, isText := claim.Object.Text()
		if !isText || !assertion.IsPassage(claim.Predicate) || len(x.passages) > 0 && claim.SourceHash != x.passages[0].SourceHash {
			return &fault.Error{Code: v1.CodeAssertionNotFound, Field: "passages",
				Detail: h.Short() + " is no passage, or one of another text", Fix: "send one of the parts that /v1/texts/prepare returned"}
		}

		forgotten, err := x.IsForgottenPassage(claim)
		if err != nil {
			return err
		}

		asRead := *claim
		asRead.Superseded = forgotten
		if asRead.Visible() && !claim.SourceRetracted {
			x.passages, x.text = append(x.passages, claim), append(x.text, text)
			x.byAssistant = append(x.byAssistant, chat.ByAssistant(&claim.Assertion))
		}
	}
	return nil
}

func (x *extraction) note(format string, args ...any) {
	if note := fmt.Sprintf(format, args...); !slices.Contains(x.out.Notes, note) {
		x.out.Notes = append(x.out.Notes, note)
	}
}

// draft turns the items of a reply into claims, and notes those that it leaves out.
func (x *extraction) draft(items []prose.Item, exact bool) error {
	names := v1.SpellingsRequest{Scope: x.Scope, Exact: exact}
	for _, item := range items {
		names.Subjects, names.Predicates = append(names.Subjects, x.Scope+item.Subject), append(names.Predicates, item.Predicate)
	}
	inUse, err := x.Spellings(names)
	if err != nil {
		return err
	}
	indexes, order := x.locate(items), make([]int, len(items))
	for i := range items {
		order[i] = i
	}
	// A later message corrects an earlier one, in whatever order the model lists them.
	slices.SortStableFunc(order, func(a, b int) int { return slices.Compare(paging.First(indexes[a], 1), paging.First(indexes[b], 1)) })
	for _, i := range order {
		item, quoted := items[i], indexes[i]
		if item.Fault == nil && quoted == nil {
			x.misquoted = append(x.misquoted, fault.Excerpt(item.Quote))
		}
		switch {
		case item.Fault != nil:
		case !prose.Substantial(item.Quote):
			item.Fault = fmt.Errorf("its quotation %q says too little; quote the words that support the claim", fault.Excerpt(item.Quote))
		case quoted == nil:
			item.Fault = fmt.Errorf("its quotation %q is not in the text, or in a hidden passage; quote whole words", fault.Excerpt(item.Quote))
		case assertion.IsReserved(inUse.Predicates[i].Use) || assertion.IsReservedSubject(item.Subject) || strings.HasSuffix(item.Subject, "*"):
			item.Fault = errors.New("its subject or predicate is reserved")
		default:
			item.Subject, item.Predicate = inUse.Subjects[i].Use, inUse.Predicates[i].Use
			err := x.draftItem(item, paging.First(quoted, assertion.MaxDerivedFrom))
			if invalid, ok := errors.AsType[*assertion.Error](err); ok {
				item.Fault = fmt.Errorf("%s: %s", invalid.Field, invalid.Detail)
			} else if err != nil {
				return err
			}
		}
		if item.Fault != nil {
			x.note("claim %d was left out: %v", i+1, item.Fault)
		}
	}
	return nil
}

// draftItem adds a claim for each value of an item, whose quotation is in the passages at some indexes.
func (x *extraction) draftItem(item prose.Item, quoted []int) (err error) {
	if item.Action == prose.Forget {
		return x.draftRequest(item, quoted)
	}

	q, passage := assertion.Question{Subject: item.Subject, Predicate: item.Predicate}, x.passages[quoted[0]]
	h := x.histories[q]
	if h == nil {
		if h, err = readHistory(x.Reader, x.agent, q); err != nil {
			return err
		}
		x.histories[q] = h
	}
	if item.Denies && item.Replaces == nil { // "no longer X" leaves the other values alone
		item.Replaces = item.Values
	}
	model := datedClaim{by: x.agent, extracted: true, drafted: true, assistant: x.quotesAssistant(quoted), Qualifiers: assertion.Qualifiers{Denies: item.Denies}}
	model.drawnFrom(passage)
	x.takeEnd(&item, &model, passage)
	model.update = item.Action == prose.Update && (item.Denies || item.Replaces == nil)
	model.list = x.listMark(h, item, passage, &model)
	joinsPerson := assertion.IsAlso(model.list) && h.hasPersonsValue() // so it must not come before that person's values
	model.witnessed = model.assistant && item.Action == prose.Update && !joinsPerson
	confidence := min(passage.Confidence, query.DefaultConfidence)
	if model.assistant {
		confidence = h.assistantConfidence(passage)
	}
	values, err := x.admittedValues(h, item, &model, passage)
	if err != nil {
		return err
	}
	var drafts []v1.ExtractedClaim
	var stated []*datedClaim
	for _, value := range values {
		c := model
		c.Claim = &assertion.Claim{Assertion: assertion.Assertion{Subject: q.Subject, Predicate: q.Predicate, Object: value, SourceHash: passage.SourceHash,
			Confidence: confidence, SourceClass: passage.SourceClass, Timestamp: passage.Timestamp, Signatures: []assertion.Signature{}}}
		for _, idx := range quoted {
			c.DerivedFrom = append(c.DerivedFrom, x.passages[idx].Hash)
		}
		if end := h.repeatedEnd(item, &c); end != nil {
			c.Until = end
			c.ends = true
			x.note("a repeated value of %s keeps its end; only an update makes it permanent", x.questionText(q))
		}

		ends := func(u *datedClaim) bool {
			return !u.gone && (u.updates(&c) || item.Action == prose.Update && !u.Superseded && u.mayEnd(&c, &h.rules))
		}
		if newer := h.next(&c, ends); newer != nil && c.HoldsAt(newer.at) {
			c.From, c.Until = new(int64(c.at)), new(int64(newer.at))
			x.note("a value of %s is stored as a previous one, because a claim of %s is newer than its text", x.questionText(q), day(newer.at))
		}
		if err := complete(x.Reader, &c.Assertion, x.metadata(&c, item, passage)); err != nil {
			return err
		}
		if metadataField(c.Claim, metaAgain) != nil { // that very claim was erased
			x.note(withdrawnNote, x.questionText(q))
			continue
		}
		c.Hash = c.ContentHash()
		drafts, stated = append(drafts, v1.ExtractedClaim{Action: item.Action, Assertion: c.Assertion}), append(stated, &c)
	}
	if len(drafts) == 0 {
		return nil
	}
	x.noteOutdatedBy(h, item, stated[0])
	if item.Action == prose.Update {
		drafts[0].Replaces = x.update(h, item, stated[0])
	} else if item.Action == prose.Also && !model.assistant && !h.many && len(h.standingOf(x.agent)) == 0 && slices.ContainsFunc(h.claims, func(c *datedClaim) bool { return c.by != x.agent && c.Visible() }) {
		x.note("the further value of %s joins only this agent's own claims, and there are none; describe the predicate as having many values", x.questionText(q))
	}
	for i, c := range stated {
		if c.assistant || !c.previous() && !c.HoldsAt(c.at) {
			continue
		}
		for _, old := range h.withdrawOverruled(x.agent, c) {
			drafts[i].Replaces = append(drafts[i].Replaces, old.Hash)
		}
		if item.Action == prose.Also && !c.Denies {
			drafts[i].Replaces = append(drafts[i].Replaces, h.withdrawRemovals(c)...)
		}
	}
	x.out.Claims, h.claims = append(x.out.Claims, drafts...), append(h.claims, stated...)
	return nil
}

// takeEnd gives a claim the end that its item names.
func (x *extraction) takeEnd(item *prose.Item, c *datedClaim, passage *assertion.Claim) {
	c.Until = item.End()
	c.ends = c.Until != nil
	if !c.ends && item.Until != "" {
		x.note("a value of %s is stored without an end, because %q is no date such as 2031-05-08",
			x.questionText(assertion.Question{Subject: item.Subject, Predicate: item.Predicate}), fault.Excerpt(item.Until))
	}
	if c.ends && !c.HoldsAt(c.at) && item.Until == ownDate(passage) { // that day is over in UTC, but not for the speaker
		*c.Until += 24 * 60 * 60
	}
	if !c.HoldsAt(c.at) && item.Action == prose.Update { // what is over ends only its own value
		item.Replaces = item.Values
	}
}

// repeatedEnd returns the end of a temporary value that a claim only repeats, or nil. It takes an update to make it permanent.
func (h *history) repeatedEnd(item prose.Item, c *datedClaim) *int64 {
	if c.assistant || item.Until != "" || item.Action != prose.Add && item.Action != prose.Also {
		return nil
	}

	earlier := slices.DeleteFunc(h.sayingTheSame(c), func(old *datedClaim) bool {
		return old.by != c.by || old.assistant || !old.standing() || old.compare(c) >= 0
	})
	if len(earlier) == 0 {
		return nil
	}

	last := slices.MaxFunc(earlier, (*datedClaim).compare)
	if !extracted.TemporaryUpdate(&last.Assertion) || !last.HoldsAt(c.at) {
		return nil
	}
	return last.Until
}

func (x *extraction) questionText(q assertion.Question) string {
	return fmt.Sprintf("%q %q", strings.TrimPrefix(q.Subject, x.Scope), q.Predicate)
}

func (x *extraction) metadata(c *datedClaim, item prose.Item, passage *assertion.Claim) map[string]any {
	metadata := textMetadata(cmp.Or(metadataText(passage, "source"), "text "+assertion.TextID(passage.SourceHash)), passage.SourceHash, x.agent)
	metadata[assertion.MetaQuote], metadata[assertion.MetaList] = item.Quote, c.list
	if c.assistant {
		metadata[chat.MetaRole] = chat.Assistant
	}
	if c.person != "" {
		metadata[extracted.MetaSpeaker] = c.person
	}
	if c.witnessed {
		metadata[extracted.MetaWitnessed] = true
	}
	if item.Lasting {
		metadata[extracted.MetaLasting] = true
	}
	if c.ends {
		metadata[metaUntil] = cmp.Or(item.Until, time.Unix(*c.Until, 0).UTC().Format(time.RFC3339))
	}
	if c.Denies {
		metadata[assertion.MetaDenies] = true
	}
	if c.update {
		metadata[extracted.MetaUpdate] = true
	}
	if c.previous() {
		metadata[assertion.MetaValidFrom] = time.Unix(*c.From, 0).UTC().Format(time.RFC3339)
	}
	if c.Until != nil {
		metadata[assertion.MetaValidUntil] = time.Unix(*c.Until, 0).UTC().Format(time.RFC3339)
	}
	return metadata
}

// listMark sets an item apart from the others of its text, so that none replaces another by accident.
// Items with the same quotation hold together, unless they are meant to contradict.
func (x *extraction) listMark(h *history, item prose.Item, passage *assertion.Claim, said *datedClaim) string {
	identity := fmt.Appendf(nil, "%s %s %t %q", passage.Hash, item.Action, item.Denies, item.Quote)
	if item.Action == prose.Contradict {
		identity = fmt.Appendf(identity, "%q", item.Values)
	}
	kind, sum := assertion.ApartList, blake3.Sum256(identity)
	joins := item.Action == prose.Also || x.continuesList(h, item, passage.SourceHash)
	isTemporary := func(value assertion.ObjectValue) bool { return h.repeatedEnd(item, said.withValue(value)) != nil }
	if len(item.Values) > 1 && slices.ContainsFunc(item.Values, isTemporary) { // once that ends, the rest is not the whole answer
		joins = true
	}
	if said.assistant {
		joins = x.assistantJoinsList(h, item, passage.SourceHash)
	}
	if joins && !item.Denies {
		kind = assertion.AlsoList
	}
	return fmt.Sprintf("%s%x", kind, sum[:6])
}

// continuesList reports whether an item repeats or replaces one of several values that hold together, and so
// says nothing against the rest. Another text that leaves out part of a list does speak against that part.
func (x *extraction) continuesList(h *history, item prose.Item, source assertion.Hash) bool {
	own := h.standingOf(x.agent)
	return slices.ContainsFunc(own, func(c *datedClaim) bool {
		repeats, replaces := item.Action == prose.Add && h.among(item.Values, c), item.Action == prose.Update && h.among(item.Replaces, c)
		sameText := repeats && c.SourceHash == source
		return !c.Denies && (repeats || replaces) && slices.ContainsFunc(own, func(d *datedClaim) bool {
			inOneList := c.list != "" && c.list == d.list && c.SourceHash == d.SourceHash
			return !d.Denies && d.Object != c.Object && (assertion.IsAlso(c.list) || assertion.IsAlso(d.list) || inOneList && (replaces || sameText))
		})
	})
}

// update returns the agent's claims that an update withdraws, which may have come earlier in the same reply.
func (x *extraction) update(h *history, item prose.Item, c *datedClaim) (replaces []assertion.Hash) {
	agrees, rival := false, false
	for _, old := range h.standingOf(x.agent) {
		switch {
		case old.Denies == item.Denies && h.among(item.Values, old) && c.restates(old):
			agrees = true
		case !c.mayOutdate(old):
			rival = rival || item.Replaces == nil || h.among(item.Replaces, old)
		case old.compare(c) > 0:
		case old.position == c.position && (!old.drafted || old.list == c.list): // an earlier reading of the passage, or the same update
		case item.Replaces == nil || h.among(item.Replaces, old):
			old.gone = true
			if !slices.Contains(replaces, old.Hash) {
				replaces = append(replaces, old.Hash)
			}
		}
	}
	if rival {
		x.note("the assistant's update of %s withdraws nothing that a person has said", x.questionText(assertion.Question{Subject: c.Subject, Predicate: c.Predicate}))
	} else if replaces == nil && !agrees && !c.previous() && !c.witnessed {
		x.note("the update of %s replaced nothing: this agent has no such claim, and those of others stay", x.questionText(assertion.Question{Subject: c.Subject, Predicate: c.Predicate}))
	}
	return replaces
}
