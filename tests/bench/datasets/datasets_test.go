package datasets

import (
	"archive/zip"
	"bytes"
	"compress/gzip"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func derived(t *testing.T, derive func(files) (files, error), in map[string]string) map[string]string {
	t.Helper()
	sources, texts := files{}, map[string]string{}
	for name, text := range in {
		sources[name] = []byte(text)
	}
	out, err := derive(sources)
	if err != nil {
		t.Fatal(err)
	}
	for name, content := range out {
		texts[name] = string(content)
	}
	return texts
}

func TestEvidenceHasOneLabelOfEachAnnotator(t *testing.T) {
	in := map[string]string{
		"prompts": "PromptID,PMCID,Outcome,Intervention,Comparator\r\n7,70,\"pain\n at  rest\",tea,water \r\n",
		"annotations": "UserID,PromptID,PMCID,Valid Label,Valid Reasoning,Label\n" +
			"1,7,70,True,False,significantly increase\n1,7,70,False,False,significantly increase\n2,7,70,False,True,significantly decreased\n",
	}
	_, got, _ := strings.Cut(derived(t, evidence, in)["claims.tsv"], "\n")
	want := "7\t70\t1\tsignificantly increased\tTrue\tpain at rest\ttea\twater\n7\t70\t2\tsignificantly decreased\tFalse\tpain at rest\ttea\twater\n"
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
	if _, err := evidence(files{"annotations": []byte(in["annotations"]), "prompts": []byte("PromptID,PMCID\n")}); err == nil {
		t.Error("an annotation without its prompt was accepted")
	}
}

func TestSeveritiesAreOfSortedPairsWithALevel(t *testing.T) {
	line := func(first, second, severity, source string) string {
		return fmt.Sprintf("x/drugbank:%s\tx/drugbank:%s\t%s%s\t\t\t%s\tNone\n", first, second, strings.Repeat("None\t", 13), severity, source)
	}
	in := line("DB2\tBeta", "DB3\tGamma", "Take into account ", "World-Vista") +
		line("DB2\t\ufeffBeta", "DB1\tAlpha", "CI", "FrenchDB") + line("DB1\tAlpha", "DB2\tBeta", "CI", "FrenchDB") +
		line("\tUnknown", "DB2\tBeta", "CI", "FrenchDB") + line("DB1\tAlpha", "DB2\tBeta", "CI", "Kegg") + line("DB1\tAlpha", "DB2\tBeta", " ", "OSCAR")
	_, got, _ := strings.Cut(derived(t, severities, map[string]string{"interactions": in})["severity_claims.tsv.gz"], "\n")
	if diff := cmp.Diff("DB1\tAlpha\tDB2\tBeta\tFrenchDB\tCI\t4\nDB2\tBeta\tDB3\tGamma\tWorld-Vista\tTake into account\t1\n", got); diff != "" {
		t.Error(diff)
	}
}

func TestMatchingSetsAndTheirSparseForms(t *testing.T) {
	const places, products = "tid,name,x,y\n", 1000
	in := map[string]string{
		"a": places + "0,\"Elm, North\",1,2\n", "b": places + "1,Elm,,\n", "c": places + "2,Oak,3,4\n", "d": places + "3,elm,1,2\n", "settlements": "0,1,3\n",
		"dblp": "id%title\r\n0%Trees, counted\r\n", "acm": "id%title\r\n0%Other\r\n1%Trees\r\n", "dblp-acm": "D1%D2\n0%1\n",
		"abt": "id|name\nalone|Lamp\n", "buy": "id|name\n", "abt-buy": "D1|D2\n",
	}
	for i := range products {
		in["abt"], in["buy"], in["abt-buy"] = in["abt"]+fmt.Sprint(i, "|Fan\n"), in["buy"]+fmt.Sprint(i, "|fan\n"), in["abt-buy"]+fmt.Sprint(i, "|", i, "\n")
	}
	out := derived(t, matching, in)
	for name, want := range map[string]string{
		"settlements/a.csv.gz":    "id,name,lon,lat\na:0,\"Elm, North\",1,2\n",
		"settlements/gold.csv.gz": "id,entity\na:0,0\nb:1,0\nd:3,0\n",
		"dblp-acm/dblp.csv.gz":    "id,title\ndblp:0,\"Trees, counted\"\n",
		"dblp-acm/gold.csv.gz":    "id,entity\ndblp:0,0\nacm:1,0\n",
	} {
		if out[name] != want {
			t.Errorf("%s is %q, want %q", name, out[name], want)
		}
	}
	abt, buy, gold := out["abt-buy-sparse/abt.csv.gz"], out["abt-buy-sparse/buy.csv.gz"], out["abt-buy-sparse/gold.csv.gz"]
	var both, onlyAbt int
	for i := range products {
		id := fmt.Sprint(":", i, ",")
		inAbt, inBuy := strings.Contains(abt, id), strings.Contains(buy, id)
		switch {
		case !inAbt && !inBuy || (inAbt && inBuy) != strings.Contains(gold, id):
			t.Fatalf("product %d: in abt %v, in buy %v, and the pairs are\n%s", i, inAbt, inBuy, gold)
		case inAbt && inBuy:
			both++
		case inAbt:
			onlyAbt++
		}
	}
	if both < 70 || both > 130 || onlyAbt < 400 || onlyAbt > 500 || !strings.Contains(abt, "abt:alone") {
		t.Errorf("%d of %d products keep their partner, %d are only in abt, or the one without a partner is gone", both, products, onlyAbt)
	}
}

// fakePython stands for a pip that downloads a wheel with one file.
func fakePython(t *testing.T, path, content string) string {
	t.Helper()
	var wheel bytes.Buffer
	archive := zip.NewWriter(&wheel)
	member, _ := archive.Create(path)
	io.WriteString(member, content)
	script := filepath.Join(t.TempDir(), "python")
	const text = "#!/bin/sh\nwhile [ \"$1\" != --dest ]; do shift; done\ncp \"$0.whl\" \"$2\"\n"
	if err := errors.Join(archive.Close(), os.WriteFile(script+".whl", wheel.Bytes(), 0o600), os.WriteFile(script, []byte(text), 0o700)); err != nil {
		t.Fatal(err)
	}
	return script
}

func TestASetAppearsWholeOrNotAtAll(t *testing.T) {
	var broken atomic.Bool
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if broken.Load() {
			http.NotFound(w, r)
			return
		}
		io.WriteString(w, r.URL.Path)
	}))
	defer server.Close()
	into, python := t.TempDir(), fakePython(t, litellmPrices, "from the wheel")
	run := func() error {
		flags := flag.NewFlagSet("data", flag.ContinueOnError)
		command := Command(flags)
		if err := flags.Parse([]string{"-into", into, "-github", server.URL, "-python", python, "model-prices"}); err != nil {
			t.Fatal(err)
		}
		return command(t.Context())
	}

	broken.Store(true)
	if err := run(); err == nil || !strings.Contains(err.Error(), "prices/data.json: 404") {
		t.Errorf("a missing file: %v", err)
	}
	if left, _ := os.ReadDir(into); len(left) > 0 {
		t.Errorf("a failure has left %v", left)
	}
	for _, breaks := range []bool{false, true} { // the second run fetches nothing
		broken.Store(breaks)
		if err := run(); err != nil {
			t.Fatal(err)
		}
	}
	for name, want := range map[string]string{
		"genai-prices.json.gz":    "/pydantic/genai-prices/47df840a5ab10bbcffb8e5ac01b9899032245d1b/prices/data.json",
		"litellm-1.111.0.json.gz": "from the wheel",
	} {
		packed, _ := os.ReadFile(filepath.Join(into, "model-prices", name))
		r, err := gzip.NewReader(bytes.NewReader(packed))
		if err != nil {
			t.Fatal(name, err)
		}
		if got, _ := io.ReadAll(r); string(got) != want {
			t.Errorf("%s has %q, want %q", name, got, want)
		}
	}
}

func TestThePageNamesEveryOrigin(t *testing.T) {
	page, err := os.ReadFile("README.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range catalog {
		for _, p := range s.sources {
			for _, want := range []string{"`" + s.folder + "`", p.repository, fmt.Sprintf("%.7s", p.commit), p.requirement} {
				if !bytes.Contains(page, []byte(want)) {
					t.Errorf("README.md does not name %s", want)
				}
			}
		}
	}
}
