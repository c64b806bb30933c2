package answers

import (
	"encoding/json"
	"time"

	"github.com/stemedb/stemedb/api/v1"
)

// checkPast asks in every way that takes as_of, about a moment or a whole day, and returns the answer.
func (h *history) checkPast() *v1.Answer {
	// Claims are 0, 3, 40 or 400 days old, so some are from that very day.
	at := h.began.UTC().AddDate(0, 0, -pick(h, 1, 3, 3, 40, 100))
	if h.told.Random.OneIn(2) {
		h.asOfText, at = at.Format(time.DateOnly), at.Truncate(24*time.Hour).Add(24*time.Hour-time.Second)
	} else {
		at = at.Add(pick(h, -time.Second, 0))
		h.asOfText = at.Format(time.RFC3339)
	}
	h.told.Note("ask as of %s", h.asOfText)
	h.asOf = new(uint64(at.Unix()))
	defer func() { h.asOf, h.asOfText = nil, "" }()

	want := h.answer(h.question())
	var written v1.AnswerResponse
	h.must(nil, json.Unmarshal(h.get("/v1/answer", h.parameters()), &written))
	h.same("as_of as a user writes it", want, &written.Answer)

	period := h.parameters()
	period.Del("as_of")
	period.Set("axis", "as_of")
	period.Set("from", "1000000000")
	period.Set("to", h.asOfText)
	var diff v1.DiffResponse
	h.must(nil, json.Unmarshal(h.get("/v1/diff", period), &diff))
	// A claim with a period counts whenever it was made, so there may be an answer even in 2001.
	start := h.question()
	start.AsOf = new(uint64(1_000_000_000))
	if before := h.answer(start); before.Text != want.Text && len(diff.Questions) != 1 {
		h.Errorf("the diff along as_of has %d questions, from %q to %q", len(diff.Questions), before.Text, want.Text)
	}
	for _, changed := range diff.Questions {
		h.same("the diff along as_of", want, changed.After.Answer)
	}

	h.checkRoutes(want)
	h.checkFrontEnds(want)
	h.checkSDKs(want)
	return want
}
