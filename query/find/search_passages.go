package find

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
)

const (
	// maxFollowing bounds the passages that are read after a question, which may be the start of a long message.
	maxFollowing = 12
	// A reply has its first passage, and further ones while it stays within these bounds.
	maxReplies, maxReplyRunes = 3, 600
)

var (
	// spoken matches the "speaker: " before a passage of a conversation. The texts of version 0.3 have no other mark.
	spoken = regexp.MustCompile(`^[^:\n]{1,64}: `)
	// asking matches a question mark, or a sentence that asks for something without one.
	asking = regexp.MustCompile(`(?i)[?？؟]($|[^\pL\pN=&])|[？؟]|(^|[.!,]\s+)(please\s+)?` +
		`(who|what|when|where|which|why|how|(do|did|are|were|have|can|could|would|will) you|(tell|give|remind) me|let me know|describe|list)\b`)
)

// Speaker returns the "speaker: " with which a passage of a conversation begins, or else "".
func Speaker(passage string) string { return spoken.FindString(passage) }

// Asks reports whether some words ask something, so that a search gives the reply to them.
func Asks(words string) bool { return asking.MatchString(words) }

// addPassage adds to a hit on a passage what has become of it, and its reply.
func (r *hitReader) addPassage(hit *v1.SearchHit) (err error) {
	if !assertion.IsPassage(hit.Predicate) {
		return nil
	}
	own, err := r.passage(hit.Subject)
	if own == nil || err != nil {
		return err
	}
	hit.Answer, hit.Drawn, hit.Status = &own.Answer, own.Drawn, own.Answer.Status
	hit.Reply, err = r.replyTo(hit.Subject, own.Answer.Text)
	return err
}

// passage answers the subject of one. It returns nil if there is none, or if it is hidden.
func (r *hitReader) passage(subject string) (*v1.Reply, error) {
	a := query.Ask{WithSources: true}.About(subject, assertion.PassagePredicate)
	q, resolution, err := r.ResolveOneOfMany(a, query.ParsedDefaultLens)
	if err != nil {
		return nil, err
	}
	answer, err := r.AnswerFrom(a, &q, resolution)
	if err != nil || len(answer.Shown) == 0 {
		return nil, err
	}
	drawn, err := r.DrawnFrom(&q, answer)
	return &v1.Reply{Answer: *answer, Drawn: drawn}, err
}

// replyTo returns what the next speaker said after a passage that asks something. It stops at a hidden
// passage, since what follows that one is no reply to the question.
func (r *hitReader) replyTo(subject, text string) (reply []v1.Reply, _ error) {
	asker := Speaker(text)
	if !assertion.IsPassageSubject(subject) || !Asks(text[len(asker):]) || asker == "" && !endsInQuestion(text) {
		return nil, nil
	}
	numberAt := strings.LastIndexByte(subject, '#') + 1
	n, _ := strconv.Atoi(subject[numberAt:]) // no passage follows one whose number is too large
	replier, size := "", 0
	for i := range maxFollowing {
		next, err := r.passage(subject[:numberAt] + strconv.Itoa(n+1+i))
		if next == nil || err != nil {
			return reply, err
		}
		speaker := Speaker(next.Answer.Text)
		switch {
		case asker == "": // without speakers, nothing tells where the reply ends
			return []v1.Reply{*next}, nil
		case reply == nil && speaker == asker:
			continue
		case speaker == "" || reply != nil && speaker != replier:
			return reply, nil
		}
		size += utf8.RuneCountInString(next.Answer.Text)
		if reply != nil && size > maxReplyRunes || len(reply) == maxReplies {
			reply[len(reply)-1].Answer.Unlisted++
			break
		}
		reply, replier = append(reply, *next), speaker
	}
	return reply, nil
}

func endsInQuestion(text string) bool {
	last, _ := utf8.DecodeLastRuneInString(text)
	return slices.Contains([]rune("?？؟"), last)
}
