package assertion

import (
	"fmt"
	"strings"
	"unicode/utf8"
)

const (
	// actFormat is the first cluster version with acts.
	actFormat = 5
	// MaxActText bounds each text of an act.
	MaxActText = 2048
)

// What acts are about.
const (
	ActAPIKey     = "api_key"
	ActSigningKey = "signing_key"
	ActMember     = "member"
	ActLeadership = "leadership"
	ActCluster    = "cluster"
	ActNode       = "node"
	ActPredicate  = "predicate"
	ActSource     = "source"
	ActAlias      = "alias"
	ActLabel      = "label"
	ActSeeds      = "seeds"
	ActDecision   = "decision"
	ActReview     = "review"
	ActOverruling = "overruling"
	ActBreaker    = "breaker"
	ActExport     = "export"
	ActBackup     = "backup"
	ActRestore    = "restore"
	ActErasure    = "erasure"
	ActSignIn     = "sign_in"
)

// The actions of the topic ActSignIn.
const (
	// ActionSignIn and ActionSignOut are what a person does with one session of the console.
	ActionSignIn  = "sign_in"
	ActionSignOut = "sign_out"
	// ActionEndAll is an administrator's end of all sessions of the person in Target.
	ActionEndAll = "end_all"
	// ActionSettingsChanged is the end of everybody's sessions on the node in Target.
	ActionSettingsChanged = "settings_changed"
)

// ActTopics lists what acts can be about.
func ActTopics() []string {
	return []string{ActAPIKey, ActSigningKey, ActMember, ActLeadership, ActCluster, ActNode, ActPredicate, ActSource, ActAlias, ActLabel,
		ActSeeds, ActDecision, ActReview, ActOverruling, ActBreaker, ActExport, ActBackup, ActRestore, ActErasure, ActSignIn}
}

// The types of actors.
const (
	ActorAPIKey   = "api_key"
	ActorPerson   = "person"
	ActorOperator = "operator"
	ActorNode     = "node"
)

// Actor is who did an administrative act.
type Actor struct {
	// Type is `api_key`, `person` for somebody who signed in through OpenID Connect, `node` for what
	// the cluster does by itself, or `operator` for a command on a stopped node's data or a request
	// to a cluster without API keys.
	Type string `json:"type"`
	// ID is the id of the API key, the person's address, the name of the node, or `operator`.
	ID string `json:"id"`
	// Name is what the API key or the person was called at the time, or the operator's account on the machine.
	Name string `json:"name,omitempty"`
}

// AuditEvent records who did something administrative, and when. It names what was acted on, and holds
// no values, reasons or secrets.
type AuditEvent struct {
	// ID is unique. The log stores one act for each id.
	ID string `json:"id"`
	// At is when it was done, in Unix seconds by the clock of the node.
	At uint64 `json:"at"`
	By Actor  `json:"by"`
	// Node is the node that recorded it.
	Node string `json:"node"`
	// Topic is what it is about, such as `api_key`, `member`, `decision` or `backup`.
	Topic string `json:"kind"`
	// Action is what was done, such as `create` or `revoke`.
	Action string `json:"action"`
	// Subject is the subject that it concerns, or a prefix of subjects that ends in `*`.
	Subject string `json:"subject,omitempty"`
	// Canonical is the name that an alias joins the subject with.
	Canonical string `json:"canonical,omitempty"`
	// Predicate is the predicate that it concerns.
	Predicate string `json:"predicate,omitempty"`
	// Target is the id, hash or node name of what was acted on.
	Target string `json:"target,omitempty"`
	// Detail says more, for people.
	Detail string `json:"detail,omitempty"`
	// RequestID finds the request in the access log.
	RequestID string `json:"request_id,omitempty"`
}

// Kind implements Entry.
func (*AuditEvent) Kind() Kind { return KindAct }

// texts are the fields of the record after the time, in its order.
func (a *AuditEvent) texts() []*string {
	return []*string{&a.ID, &a.By.Type, &a.By.ID, &a.By.Name, &a.Node, &a.Topic, &a.Action,
		&a.Subject, &a.Canonical, &a.Predicate, &a.Target, &a.Detail, &a.RequestID}
}

// Fit makes every text fit for the record, since an act must not go unrecorded because of what
// its request held. Bytes that are no text are replaced, and a text that is cut ends in "…".
func (a *AuditEvent) Fit() {
	for _, text := range a.texts() {
		*text = strings.ReplaceAll(strings.ToValidUTF8(*text, "\uFFFD"), "\x00", "\uFFFD")
		if len(*text) > MaxActText {
			*text = strings.ToValidUTF8((*text)[:MaxActText-len("…")], "") + "…"
		}
	}
}

// Validate checks an act that comes from a backup. The error is an *Error with the code record_invalid.
func (a *AuditEvent) Validate() error {
	if a.ID == "" || a.By.ID == "" || a.Topic == "" || a.Action == "" {
		return &Error{Code: CodeRecordInvalid, Detail: "an act lacks its id, or does not say who did what", Fix: "send the record as the backup has it"}
	}
	for _, text := range a.texts() {
		if len(*text) > MaxActText || !utf8.ValidString(*text) || strings.Contains(*text, "\x00") {
			return &Error{Code: CodeRecordInvalid, Detail: fmt.Sprintf("a text of an act is not UTF-8 of up to %d bytes without NUL", MaxActText), Fix: "send the record as the backup has it"}
		}
	}
	return nil
}

// MarshalBinary returns the record, [time, id, actor's type, actor's id, actor's name, node, topic,
// action, subject, canonical, predicate, target, detail, request id]; the error is always nil.
func (a *AuditEvent) MarshalBinary() ([]byte, error) { return appendAct(beginRecord(256), a), nil }

func appendAct(b []byte, a *AuditEvent) []byte {
	texts := a.texts()
	b = appendUint(appendArray(b, 1+len(texts)), a.At)
	for _, text := range texts {
		b = appendText(b, *text)
	}
	return b
}

// UnmarshalBinary reads a record and accepts only the bytes that MarshalBinary writes;
// the error is an *Error with the code record_invalid.
func (a *AuditEvent) UnmarshalBinary(b []byte) error {
	r, err := openRecord(b)
	if err != nil {
		return err
	}
	decoded := r.act()
	if err := r.done(); err != nil {
		return err
	}
	*a = *decoded
	return nil
}

func (r *cborReader) act() *AuditEvent {
	a := new(AuditEvent)
	texts := a.texts()
	r.array(1+len(texts), 1+len(texts))
	a.At = r.uint()
	for _, text := range texts {
		*text = r.text()
	}
	return a
}
