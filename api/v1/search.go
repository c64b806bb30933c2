package v1

import "github.com/stemedb/stemedb/assertion"

// MaxSearchText bounds the characters of what is searched for, so that any text that can be stored fits.
const MaxSearchText = 1 << 20

// SearchRequest is the body of POST /v1/search, which says what to look for. Filters and paging are
// query parameters, as for GET.
//
//schema:closed
type SearchRequest struct {
	// Text is a name, some words or a whole message.
	Text string `json:"q,omitempty" constraint:"maxLength=MaxSearchText"`
	// Vector is compared by cosine with the stored vectors of the same length. It must not be all
	// zeros.
	Vector []float32 `json:"vector,omitempty" constraint:"minItems=1,maxItems=assertion.MaxVectorLen"`
}

// SearchResponse answers GET and POST /v1/search with the questions that were found, best first.
type SearchResponse struct {
	// Hits are the questions found, best first.
	Hits []SearchHit `json:"hits"`
	// Context is the answer to a search with by=context, which has no hits.
	Context *Context `json:"context,omitempty"`
	// Total counts the hits on all pages.
	Total int `json:"total"`
	// Truncated says that there were too many candidates to check or to list them all:
	// Total is then an upper bound.
	Truncated  bool   `json:"truncated,omitempty"`
	NextCursor string `json:"next_cursor,omitempty"`
	// Unmatched are the words of the query, in lower case, that match nothing within the filters and
	// the scope of the API key, even after correction. Words such as "the" are not listed.
	Unmatched []string `json:"unmatched,omitempty"`
	// Warnings say why hits may be missing, such as an embedding service that is down.
	Warnings []string `json:"warnings,omitempty"`
	// Index is the log index of the state that the answers were read from.
	Index uint64 `json:"index"`
	// SearchIndex is the log index that the search index has reached.
	SearchIndex uint64 `json:"search_index"`
}

// SearchHit is a question that a search found, with the skeptic's answer to it. In a search by value
// it may be a single value of a question.
type SearchHit struct {
	// Answer is the whole answer. The fields from Leading on are a part of it.
	Answer    *Answer `json:"answer,omitempty"`
	Subject   string  `json:"subject"`
	Predicate string  `json:"predicate"`
	// RowKey is the key of the row of matched records that the subject belongs to, if there is one.
	RowKey string `json:"row_key,omitempty"`
	// Label is what people call that row.
	Label string `json:"label,omitempty"`
	// Value is the value that matches best in a search by value, as Answer lists it. It is absent if
	// the words match only the names of the question.
	Value *AnswerValue `json:"value,omitempty"`
	// Standing names the list of Answer that has Value.
	Standing string `json:"standing,omitempty" constraint:"enum=shown|against|compatible|previously"`
	// Alone says that the hit stands for Value only, because the predicate has many values or the question
	// has more than ten. Answer then leaves out the values that have no bearing on it, and the
	// question may be in further hits.
	Alone bool `json:"alone,omitempty"`
	// Drawn are the current answers to the questions on which claims were drawn from a passage, the
	// outdated and disputed ones first; at most 10.
	Drawn []Drawn `json:"drawn,omitempty"`
	// Reply are the first passages of the next speaker, if the hit is a passage that asks something.
	Reply []Reply `json:"reply,omitempty"`
	// Newest is the timestamp of the newest claim for the shown values, or else for Value, in Unix seconds.
	Newest uint64 `json:"newest,omitempty"`
	// Score orders the hits of one search. It means nothing across searches.
	Score float64 `json:"score"`
	// Leading is the value with the most support. It is absent if no value holds now, as when every
	// claim has expired or the value is denied.
	Leading *assertion.ObjectValue `json:"leading,omitempty"`
	// Share is the leading value's part of all support.
	Share float64 `json:"share"`
	// Unit is the unit in the predicate's schema.
	Unit string `json:"unit,omitempty"`
	// Top are up to five values by falling share.
	Top []SearchValue `json:"top"`
	// Many says that the values do not exclude each other.
	Many          bool    `json:"many,omitempty"`
	Status        string  `json:"status" constraint:"enum=NoClaims|Unanimous|Agreed|Contested|Quoted"`
	ConflictScore float64 `json:"conflict_score"`
	// Aged says that only old evidence keeps the question contested.
	Aged bool `json:"aged,omitempty"`
	// Values counts all values, including those that are not in Top.
	Values int `json:"values"`
	// Voices counts the voices for all values.
	Voices uint64 `json:"voices"`
	// Settled is an administrator's decision on the question.
	Settled *Settled `json:"settled,omitempty"`
	// Matched says why the question was found.
	Matched []SearchMatch `json:"matched"`
	// Findings are what the content defence found in claims for any of the values.
	Findings []assertion.Finding `json:"findings,omitempty"`
}

// Drawn says what has become of the claims that were drawn from a passage, on one question.
type Drawn struct {
	// Standing is outdated if one of them no longer holds, disputed if one is contradicted, and otherwise current.
	Standing string `json:"standing" constraint:"enum=current|disputed|outdated"`
	// Answer is the question's, whichever sources it comes from now.
	Answer Answer `json:"answer"`
	// Repeated says that no claim was drawn from the passage, which only names a value of the question.
	// A search with by=recall finds these.
	Repeated bool `json:"repeated,omitempty"`
}

// Label introduces the answer where it is printed after its passage.
func (d Drawn) Label() string {
	if d.Standing == VerdictOutdated {
		return "now"
	}
	return d.Standing
}

// StandingCurrent is the Standing of claims that are neither outdated nor disputed.
const StandingCurrent = "current"

// Reply is a passage that follows a question in a conversation.
type Reply struct {
	// Answer has the passage as its text, and says in its verdict what has become of it.
	Answer Answer `json:"answer"`
	// Drawn are the current answers to the claims that were drawn from it, as for a hit.
	Drawn []Drawn `json:"drawn,omitempty"`
}

// StandingShown is the Standing of a value that answers its question.
const StandingShown = "shown"

// SearchValue is one value of a hit.
type SearchValue struct {
	Object assertion.ObjectValue `json:"object"`
	Share  float64               `json:"share"`
	Voices uint64                `json:"voices"`
	// Holds says that the value is an answer.
	Holds bool `json:"holds"`
}

// SearchMatch is one reason why a question was found.
type SearchMatch struct {
	// Field says what matched: subject, alias, predicate, description, value or source for words;
	// vector for a claim's vector; meaning for the embedding of the question.
	Field string `json:"field" constraint:"enum=subject|alias|predicate|description|value|source|vector|meaning"`
	// Text is the stored text that matched, or an excerpt of a long one.
	Text string `json:"text"`
	// Words are the words of the query that it matched, in lower case.
	Words []string `json:"words,omitempty"`
	// Similarity is the cosine, for vector and meaning.
	Similarity *float64 `json:"similarity,omitempty"`
	// Claim is the claim that carries the vector.
	Claim *assertion.Hash `json:"claim,omitempty"`
}
