package truth

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/claims/detcbor"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

func citing(agent, source string) lens.TruthVoice {
	return lens.TruthVoice{Agent: claimtest.Agent(agent), Source: blake3.Sum256([]byte(source)), Confidence: 1}
}

func (m *Model) weightOf(agent, source string) lens.TruthWeight {
	return m.Weigh("p", 1, []lens.TruthVoice{citing(agent, source)}).Weights[0]
}

// underOneKey has the claims of copied, all signed by a clerk.
func underOneKey() *world {
	w := copied()
	for _, c := range w.claims {
		c.Signatures[0].AgentID = claimtest.Agent("clerk")
	}
	return w
}

func TestOneKeyLearnsWhatAKeyForEachSourceDoes(t *testing.T) {
	var own, shared []lens.TruthVoice
	for value, sources := range [][]string{{"careful0", "careful1"}, {"copy0", "copy1", "copy2", "copy3"}} {
		for _, source := range sources {
			own, shared = append(own, citing(source, source)), append(shared, citing("clerk", source))
			own[len(own)-1].Value, shared[len(shared)-1].Value = value, value
		}
	}
	want, got := copied().learn(t).Weigh("p", 2, own), underOneKey().learn(t).Weigh("p", 2, shared)
	near(t, "belief", got.Beliefs[0], want.Beliefs[0])
	for i := range own {
		near(t, "reliability", got.Weights[i].Reliability, want.Weights[i].Reliability)
		near(t, "independence", got.Weights[i].Independence, want.Weights[i].Independence)
	}
}

func TestCitingASourceNeitherBorrowsNorRuinsItsRecord(t *testing.T) {
	w := underOneKey()
	before := w.learn(t).weightOf("clerk", "careful0").Reliability
	for i := range 60 {
		w.cites("forger", "careful0", fmt.Sprint("s", i), "p", "forged")
	}
	m := w.learn(t)
	if got := m.weightOf("clerk", "careful0"); got.Reliability < before-0.01 || !strings.Contains(got.Basis, "this source") {
		t.Errorf("the source had %v, and now has %+v", before, got)
	}
	for _, source := range []string{"careful0", "careful1"} {
		if got := m.weightOf("forger", source).Reliability; got != evenOdds {
			t.Errorf("the forger has %v on %s", got, source)
		}
	}
	if got := m.weightOf("stranger", "careful0"); got.Basis != "nothing known" {
		t.Errorf("a stranger has %+v", got)
	}
}

func TestRepeatingAClaimDoesNotWeakenItsSource(t *testing.T) {
	w := underOneKey()
	for i := range 60 {
		w.cites("forger", "blog", fmt.Sprint("s", i), "p", "forged")
	}
	m, asked := w.learn(t), &world{}
	asked.cites("clerk", "careful0", "new", "p", "right")
	asked.cites("clerk", "copy0", "new", "p", "wrong")
	asked.cites("forger", "careful0", "new", "p", "right")
	l, err := lens.Parse("truth")
	if err != nil {
		t.Fatal(err)
	}
	in := lens.Weigh("new", "p", asked.claims, 1000, lens.Grouping{}, lens.Rules{})
	in.Truth = m
	r, err := l.Resolve(in)
	if err != nil || r.Winner.Object != assertion.Text("right") {
		t.Fatalf("%+v, %v", r, err)
	}
	lens.Explain(in, &r.Explanation)
	for _, voice := range r.Explanation.Weights {
		if voice.Agent != claimtest.Agent("clerk") {
			t.Errorf("the explanation has %+v", voice)
		}
	}
}

func TestAPairWithFewClaimsHasTheRecordOfItsSigner(t *testing.T) {
	for claims, own := range map[int]bool{MinVoices - 1: false, MinVoices: true} {
		w := underOneKey()
		for i := range claims {
			w.cites("clerk", "leaflet", fmt.Sprint("s", i), "p", "misprint")
		}
		m := w.learn(t)
		leaflet, signer := m.weightOf("clerk", "leaflet"), m.weightOf("clerk", "never cited")
		if (leaflet != signer) != own || signer.Reliability <= m.weightOf("clerk", "copy0").Reliability || signer.Reliability >= m.weightOf("clerk", "careful0").Reliability {
			t.Errorf("with %d claims: %+v, and the signer %+v", claims, leaflet, signer)
		}
	}
}

func TestOnlyAModelOfSignersHasTheFirstEncoding(t *testing.T) {
	type name = assertion.AgentID
	var released struct { // as version 0.2 declares it
		Index      uint64      `cbor:"1,keyasint"`
		At         uint64      `cbor:"2,keyasint"`
		Claims     int         `cbor:"3,keyasint"`
		Questions  int         `cbor:"4,keyasint"`
		Truncated  bool        `cbor:"5,keyasint"`
		Predicates []Predicate `cbor:"6,keyasint"`
		Agents     []struct {
			Agent name    `cbor:"1,keyasint"`
			Rate  float64 `cbor:"2,keyasint"`
		} `cbor:"7,keyasint"`
		Records []struct {
			Agent     name    `cbor:"1,keyasint"`
			Predicate string  `cbor:"2,keyasint"`
			Rate      float64 `cbor:"3,keyasint"`
			Voices    float64 `cbor:"4,keyasint"`
		} `cbor:"8,keyasint"`
		Copies []struct {
			A           name    `cbor:"1,keyasint"`
			B           name    `cbor:"2,keyasint"`
			Probability float64 `cbor:"3,keyasint"`
		} `cbor:"9,keyasint"`
	}
	w := copied()
	for _, w.signersOnly = range []bool{true, false} {
		raw, err := w.learn(t).Encode()
		if err != nil {
			t.Fatal(err)
		}
		if err := detcbor.Decode(raw, 1, MaxRecords, &released); (err == nil) != w.signersOnly || len(released.Copies) == 0 {
			t.Errorf("signers only is %v, and version 0.2 reads %d copies: %v", w.signersOnly, len(released.Copies), err)
		}
		raw[0] = versionOfSigners
		if _, err := Decode(raw); errors.Is(err, ErrEncoding) == w.signersOnly {
			t.Errorf("signers only is %v, and under the first version: %v", w.signersOnly, err)
		}
	}
}

func TestThePartForAReceiptWeighsAsTheWholeDoes(t *testing.T) {
	m, asked := underOneKey().learn(t), &world{}
	var voices []lens.TruthVoice
	for i, source := range []string{"copy0", "copy1", "careful0", "never cited"} {
		asked.cites("clerk", source, "new", "p", "any")
		voices = append(voices, citing("clerk", source))
		voices[i].Value = i / 2
	}
	raw, err := m.Only(asked.claims, "p").Encode()
	if err != nil {
		t.Fatal(err)
	}
	part, err := Decode(raw)
	if err != nil || len(part.Agents) != len(voices) {
		t.Fatalf("%+v, %v", part, err)
	}
	if got, want := fmt.Sprint(part.Weigh("p", 2, voices)), fmt.Sprint(m.Weigh("p", 2, voices)); got != want {
		t.Errorf("%s, want %s", got, want)
	}
}
