package assertion

import "fmt"

// Kind says what an entry of the replicated log holds. Its number is part of
// the log's format and never changes its meaning.
type Kind uint8

// The kinds.
const (
	KindAssertion    Kind = 1 + iota // Assertion
	KindVote                         // Vote
	KindEpoch                        // Epoch
	KindSupersession                 // Supersession
	KindEndorsement                  // Endorsement
	KindSource                       // Source
	KindSourceStatus                 // SourceStatus
	KindAlias                        // Alias
	KindLabel                        // Label
	KindSeeds                        // Seeds
	KindNodeKey                      // NodeKey
	KindTrust                        // Computed: the trust in agents
	KindTruth                        // Computed: the model of the truth lens
	KindClock                        // Clock
	// KindCosignature is a signature that joined a claim later. It is an event
	// of the log's history and no entry of its own: it came as an assertion.
	KindCosignature
	KindAPIKey   // APIKey
	KindDecision // QuarantineReview
	// KindAdmitted is an entry of another kind together with its
	// Admission. It exists in the log's commands only.
	KindAdmitted
	KindPredicate   // Schema
	KindSettlement  // Settlement
	KindCorrection  // Correction: a claim with supersessions, all or nothing; it exists in the log's commands only
	KindErasure     // Erasure
	KindTombstone   // Tombstone
	KindSignOut     // SignOut
	KindImportStep  // ImportStep
	KindAct         // AuditEvent
	KindSettlements // Settlements: decisions with conditions; it exists in the log's commands only
	KindSuccession  // Succession
	KindRevocation  // Revocation
	KindPublication // Publication: what becomes of a stage; it exists in the log's commands only
	KindTransaction // Transaction: claims with a condition, all or nothing; it exists in the log's commands only
	KindExpiry      // Expiry: which replaced claims expire; it exists in the log's commands only
	KindHorizon     // Horizon
	endOfKinds
)

// kinds has the name of each kind, and makes the entry that DecodeEntry reads its record into.
var kinds = [endOfKinds]struct {
	name  string
	blank func() decodable
}{
	KindAssertion:    {"assertion", nil},
	KindVote:         {"vote", blank[Vote]},
	KindEpoch:        {"epoch", blank[Epoch]},
	KindSupersession: {"supersession", blank[Supersession]},
	KindEndorsement:  {"endorsement", blank[Endorsement]},
	KindSource:       {"source", blank[Source]},
	KindSourceStatus: {"source_status", blank[SourceStatus]},
	KindAlias:        {"alias", blank[Alias]},
	KindLabel:        {"label", blank[Label]},
	KindSeeds:        {"seeds", blank[Seeds]},
	KindNodeKey:      {"node_key", blank[NodeKey]},
	KindTrust:        {"trust", func() decodable { return &Computed{Of: KindTrust} }},
	KindTruth:        {"truth", func() decodable { return &Computed{Of: KindTruth} }},
	KindClock:        {"clock", blank[Clock]},
	KindCosignature:  {"cosignature", nil},
	KindAPIKey:       {"api_key", blank[APIKey]},
	KindDecision:     {"decision", blank[QuarantineReview]},
	KindAdmitted:     {"admitted", nil},
	KindPredicate:    {"predicate", blank[Schema]},
	KindSettlement:   {"settlement", blank[Settlement]},
	KindCorrection:   {"correction", blank[Correction]},
	KindErasure:      {"erasure", blank[Erasure]},
	KindTombstone:    {"tombstone", blank[Tombstone]},
	KindSignOut:      {"sign_out", blank[SignOut]},
	KindImportStep:   {"import_step", blank[ImportStep]},
	KindAct:          {"act", blank[AuditEvent]},
	KindSettlements:  {"settlements", blank[Settlements]},
	KindSuccession:   {"succession", blank[Succession]},
	KindRevocation:   {"revocation", blank[Revocation]},
	KindPublication:  {"publication", blank[Publication]},
	KindTransaction:  {"transaction", blank[Transaction]},
	KindExpiry:       {"expiry", blank[Expiry]},
	KindHorizon:      {"horizon", blank[Horizon]},
}

type decodable interface {
	Entry
	UnmarshalBinary([]byte) error
}

func blank[E any]() decodable { return any(new(E)).(decodable) }

// Known reports whether this version has the kind.
func (k Kind) Known() bool { return k > 0 && k < endOfKinds }

func (k Kind) String() string {
	if k.Known() {
		return kinds[k].name
	}
	return fmt.Sprintf("Kind(%d)", uint8(k))
}

func (k Kind) onlyInCommands() bool {
	return k == KindAdmitted || k == KindCorrection || k == KindSettlements || k == KindPublication || k == KindTransaction || k == KindExpiry
}

// RecordKinds returns all kinds except those that exist in the log's commands only.
func RecordKinds() (all []Kind) {
	for k := KindAssertion; k.Known(); k++ {
		if !k.onlyInCommands() {
			all = append(all, k)
		}
	}
	return all
}

// ParseKind reads a kind by its name, as String writes it. The error is an
// *Error with the code invalid_field.
func ParseKind(s string) (Kind, error) {
	for k := KindAssertion; k.Known(); k++ {
		if kinds[k].name == s && !k.onlyInCommands() {
			return k, nil
		}
	}
	return 0, &Error{Code: CodeInvalidField, Detail: quoted(s) + " is no kind of entry", Fix: "use assertion, vote, source, …"}
}

// optionsFormat is the cluster version from which on a description may set Changes or LooseText.
const optionsFormat uint16 = 5

// looseCodeFormat is the cluster version from which on the description of a code may set LooseText.
const looseCodeFormat uint16 = 8

// SchemaChangeFormat is the cluster version from which on a description may set Allow, and may be stored
// under the condition Admission.DescribedBefore.
const SchemaChangeFormat uint16 = 11

// orderedFormat is the cluster version from which on a description may set Ordered.
const orderedFormat uint16 = 12

// FormatOf is the cluster version from which on the log may hold an entry: members of a
// cluster that writes a lower one may not understand it.
func FormatOf(e Entry) uint16 {
	switch e := e.(type) {
	case *ImportStep:
		if e.Action == ImportRepeated {
			return RepeatedFormat
		}
		if e.Team != "" {
			return TeamFormat
		}
		if e.Position > 0 {
			return positionFormat
		}
		return importFormat
	case *AuditEvent:
		return actFormat
	case *Settlements:
		format := conditionFormat
		for i := range e.Decisions {
			format = max(format, FormatOf(e.Settlement(i)))
		}
		return format
	case *Succession, *Revocation:
		return KeyHistoryFormat
	case *Publication:
		return StageFormat
	case *Transaction:
		for i := range e.Admissions {
			if e.Admissions[i].First != nil {
				return FirstValueFormat
			}
		}
		return transactionFormat
	case *Expiry:
		if e.Thinned != nil {
			return thinnedFormat
		}
		return expiryFormat
	case *Horizon:
		return expiryFormat
	case *SignOut:
		return signOutFormat
	case *APIKey:
		if e.SourcePrefixes {
			return sourcePrefixFormat
		}
		if e.WriteOnly {
			return WriteOnlyFormat
		}
		if e.Limited() {
			return keyLimitsFormat
		}
		return e.Role.format()
	case *Erasure:
		if len(e.Beside) > 0 {
			return BesideFormat
		}
		if e.Expired != nil {
			return expiryFormat
		}
		if len(e.Owners) > 0 {
			return TeamFormat
		}
		if len(e.Blocks)+len(e.Lifts) > 0 {
			return BlockFormat
		}
		if len(e.Words) > 0 {
			return ErasedWordsFormat
		}
		return ErasureFormat
	case *Tombstone:
		return ErasureFormat
	case *Alias:
		if e.Predicate != "" {
			return ValueAliasFormat
		}
	case *Schema:
		if e.Ordered {
			return orderedFormat
		}
		if len(e.Allow) > 0 {
			return SchemaChangeFormat
		}
		if e.LooseText && e.Type == TypeCode {
			return looseCodeFormat
		}
		if e.RivalsWithin != "" || e.Lens != "" || e.Prefer != nil || e.Type == TypeInteger {
			return rulesFormat
		}
		if e.Changes || e.LooseText {
			return optionsFormat
		}
		return 3
	case *Settlement:
		if e.ValidUntil != 0 {
			return decisionEndFormat
		}
		if e.State() != nil {
			return DecisionStateFormat
		}
		if e.Itemized() {
			return ItemizedFormat
		}
		return 3
	case *Assertion:
		if _, amends := e.Amends(); amends {
			return AmendsFormat
		}
		if e.Complete() {
			return completeFormat
		}
	case *Correction:
		if e.Claim != nil {
			return max(3, FormatOf(e.Claim))
		}
		return 3
	case *Supersession:
		if e.Type == Restores {
			return 3
		}
	case *QuarantineReview:
		if len(e.Reviewer) > maxFindingBytes {
			return rolesFormat
		}
	case *Admitted:
		if e.Admission.DescribedBefore > 0 {
			return max(SchemaChangeFormat, FormatOf(e.Entry))
		}
		if e.Admission.First != nil {
			return max(FirstValueFormat, FormatOf(e.Entry))
		}
		if e.Admission.Member != nil {
			return max(StageFormat, FormatOf(e.Entry))
		}
		if e.Admission.Act != nil {
			return max(actFormat, FormatOf(e.Entry))
		}
		if len(e.Admission.Authority) > maxKeyID {
			return max(rolesFormat, FormatOf(e.Entry))
		}
		return FormatOf(e.Entry)
	}
	return 1
}

// Entry is what one place in the replicated log holds.
type Entry interface {
	Kind() Kind
	MarshalBinary() ([]byte, error)
}

// Kind implements Entry.
func (*Assertion) Kind() Kind { return KindAssertion }

// Kind implements Entry.
func (*Vote) Kind() Kind { return KindVote }

// Kind implements Entry.
func (*Epoch) Kind() Kind { return KindEpoch }

// Kind implements Entry.
func (*Supersession) Kind() Kind { return KindSupersession }

// Kind implements Entry.
func (*Endorsement) Kind() Kind { return KindEndorsement }

// Kind implements Entry.
func (*Source) Kind() Kind { return KindSource }

// Kind implements Entry.
func (*SourceStatus) Kind() Kind { return KindSourceStatus }

// Kind implements Entry.
func (*Alias) Kind() Kind { return KindAlias }

// Kind implements Entry.
func (*Label) Kind() Kind { return KindLabel }

// Kind implements Entry.
func (*Seeds) Kind() Kind { return KindSeeds }

// Kind implements Entry.
func (*NodeKey) Kind() Kind { return KindNodeKey }

// Kind implements Entry.
func (c *Computed) Kind() Kind { return c.Of }

// Kind implements Entry.
func (*Clock) Kind() Kind { return KindClock }

// Kind implements Entry.
func (*Schema) Kind() Kind { return KindPredicate }

// AppendEntry appends an entry as the log's commands hold it: its kind, then
// its record.
func AppendEntry(b []byte, e Entry) ([]byte, error) {
	record, err := e.MarshalBinary()
	if err != nil {
		return nil, err
	}
	return append(append(b, byte(e.Kind())), record...), nil
}

// DecodeEntry reads the record of an entry of any kind but KindAssertion, which
// DecodeRecord reads with its hash. The error is an *Error with the code
// record_invalid.
func DecodeEntry(k Kind, record []byte) (Entry, error) {
	if !k.Known() || kinds[k].blank == nil {
		return nil, &Error{Code: CodeRecordInvalid, Detail: fmt.Sprintf("no entry has the kind %s", k)}
	}
	e := kinds[k].blank()
	if err := e.UnmarshalBinary(record); err != nil {
		return nil, err
	}
	return e, nil
}

// SignedKinds are the kinds of events that a revocation can void. A tombstone may stand in for one.
func SignedKinds() []Kind {
	return []Kind{KindAssertion, KindCosignature, KindVote, KindEpoch, KindSupersession, KindEndorsement, KindImportStep, KindSuccession, KindTombstone}
}

// Signers are the agents that signed an entry; none of what needs no signature.
func Signers(e Entry) []AgentID {
	switch e := e.(type) {
	case *Assertion:
		agents := make([]AgentID, len(e.Signatures))
		for i := range e.Signatures {
			agents[i] = e.Signatures[i].AgentID
		}
		return agents
	case *Vote:
		return []AgentID{e.AgentID}
	case *Epoch:
		return []AgentID{e.AgentID}
	case *Supersession:
		return []AgentID{e.AgentID}
	case *Endorsement:
		return []AgentID{e.AgentID}
	case *ImportStep:
		return []AgentID{e.AgentID}
	case *Succession:
		if e.Signed() {
			return []AgentID{e.AgentID, e.Successor}
		}
	case *Revocation:
		if e.Signed() {
			return []AgentID{e.AgentID}
		}
	}
	return nil
}
