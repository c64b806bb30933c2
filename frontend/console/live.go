package console

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"net/http"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/frontend/doctor"
	"github.com/stemedb/stemedb/guard/auth"
)

// This file is the node's side of sdk/typescript/console/live.ts. A live page asks for itself again and again, and names
// the version that it shows. It gets 204 and no body in two cases:
//
//   - Neither the log nor the members have changed. Then nothing is read.
//   - The page was built again, and says the same. Its reads are then left out of the audit log. Nobody can learn
//     much in this way, because the first wrong guess of a page is recorded.

const (
	// shownHeader has the version of a page, in a refresh and in a response without a body.
	shownHeader = "X-Stemedb-Shown"
	// liveLifetime bounds how late a page shows what time alone has changed, such as the end of a period.
	liveLifetime = time.Minute
)

// version says what a live page was made from, and what it has said.
type version struct {
	// members is a digest of the state of this node and of the others.
	members string
	// index is the log index, or 0 for a page that does not follow the log.
	index uint64
	// until is the Unix time from which the page has to be built again in any case.
	until int64
	// content is the contentDigest of the page.
	content string
}

func (s version) String() string {
	return fmt.Sprintf("%s %d %d %s", s.members, s.index, s.until, s.content)
}

// shownVersion is the version that a refresh names. It is zero for any other request.
func shownVersion(r *http.Request) (s version) {
	_, err := fmt.Sscan(r.Header.Get(shownHeader), &s.members, &s.index, &s.until, &s.content)
	if err != nil || r.Method != http.MethodGet {
		return version{}
	}
	return s
}

// otherNode is where a visitor can go on if this node fails.
type otherNode struct{ Name, URL string }

// observe notes the state of the node. It must come before the reads of a page, which are then at least as new.
func (v *visit) observe(health *v1.Health) {
	digest := sha256.New()
	fmt.Fprintln(digest, health.ClusterID, health.Status, health.Leader)
	for _, member := range v.server.Members(v.ctx) {
		fmt.Fprintln(digest, member.Node, doctor.State(member))

		isOther := member.Node != health.Node && member.Suffrage != "none" && member.HTTPAddr != ""
		if isOther && auth.May(v.Key, auth.Read) && !v.Scoped() { // others may not see the cluster
			v.OtherNodes = append(v.OtherNodes, otherNode{member.Node, scheme(v.r.TLS != nil) + member.HTTPAddr})
		}
	}

	v.Leaderless = health.Leader == ""
	v.state = version{members: fmt.Sprintf("%.8x", digest.Sum(nil)), index: health.Index}
}

// showsCurrentState reports whether the visitor's page was made from the state that the node still has.
func (v *visit) showsCurrentState() bool {
	sameLog := v.shown.index == 0 || v.shown.index == v.state.index
	return sameLog && v.shown.members == v.state.members && v.now.Unix() < v.shown.until
}

// versionOf is the version of a page, except for its content.
func (v *visit) versionOf(p *page) version {
	s := v.state
	switch {
	case p.Lasts > 0:
		s.index, s.until = 0, v.now.Add(p.Lasts).Unix()
	case p.Poll >= livePoll: // a page that asks more often waits for something that is not in the log
		s.until = v.now.Add(liveLifetime).Unix()
	}
	return s
}

// holdAudit keeps the reads of a refresh out of the audit log. The function that it returns adds them, unless the page was unchanged.
func (c *Console) holdAudit(v *visit) (release func()) {
	ctx, end := c.config.API.HoldAudit(v.ctx)
	v.ctx = ctx
	return func() {
		if err := end(!v.unchanged); err != nil {
			c.config.Logger.ErrorContext(ctx, "the reads of a page were not added to the audit log", "error", err)
		}
	}
}

// withVersion writes the version into the body of a live page. It returns nil if the visitor has that content already.
func (v *visit) withVersion(p *page, body []byte) []byte {
	s := v.versionOf(p)
	s.content = contentDigest(body)
	if s.content == v.shown.content {
		v.sendUnchanged(s)
		return nil
	}
	return bytes.Replace(body, []byte(`data-version=""`), fmt.Appendf(nil, `data-version="%s"`, s), 1)
}

// sendUnchanged tells a live page that it is current.
func (v *visit) sendUnchanged(s version) {
	v.unchanged = true
	v.w.Header().Set(shownHeader, s.String())
	v.w.WriteHeader(http.StatusNoContent)
}

// contentDigest covers the text of a page and the hashes that it names. The rest of its markup has log indexes and
// cursors, which change with every write to the cluster.
func contentDigest(body []byte) string {
	const hashDigits = 64
	isNoDigit := func(r rune) bool { return (r < '0' || r > '9') && (r < 'a' || r > 'f') }

	digest := sha256.New()
	for part := range bytes.SplitSeq(body, []byte("<")) { // in texts and attributes, < and > are escaped
		tag, text, _ := bytes.Cut(part, []byte(">"))
		for digits := range bytes.FieldsFuncSeq(tag, isNoDigit) {
			if len(digits) == hashDigits {
				digest.Write(digits)
			}
		}
		digest.Write(text)
		digest.Write([]byte{0})
	}
	return fmt.Sprintf("%.16x", digest.Sum(nil))
}
