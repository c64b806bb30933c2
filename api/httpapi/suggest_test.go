package httpapi_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
)

func TestDidYouMean(t *testing.T) {
	f := drugs(newFixture(t))
	f.record(fact("cheaper", "p", 1))
	for target, want := range map[string]string{
		"query?subject=semaglutide&predicate=nausea_rate":             "[Semaglutide/nausea_rate]",
		"query?subject=Semagltuide&predicate=NauseaRate&lens=recency": "[Semaglutide/nausea_rate]",
		"skeptic?subject=ozempic&predicate=nausea":                    "[Ozempic/nausea_rate]",
		"layered?subject=Orlistat+&predicate=nausea_rate":             "[Orlistat/nausea_rate]",
		"query?subject=Orlistat&predicate=nausea_rate":                "[Orlistat/queasiness]",
		"skeptic?subject=Metformin&predicate=cost":                    "[Metformin/approved Metformin/price Metformin/treats]",
		"query?predicate=treat":                                       "[treats]",
		"query?subject=metf*":                                         "[Metformin]",
		"subjects?prefix=orli":                                        "[Orlistat]",
		"subjects/Métformin":                                          "[Metformin]",
		"concepts/metformin":                                          "[Metformin]",
		"constraints?subject=metformin":                               "[Metformin]",
		"directory?subject=metf":                                      "[Metformin]",

		"skeptic?subject=Metformin&predicate=price":                  "[]",
		"skeptic?subject=Metformin&predicate=price&source=elsewhere": "[]",
		"query?subject=metformin&as_of=@1000":                        "[]",
		"subjects/cheap":                                             "[]",
		"query?subject=Xylophone":                                    "[]",
		"query?subject=Hidden":                                       "[]",
		"query?subject=hiddenbydefence":                              "[]",
		"query?predicate=hidden":                                     "[]",
	} {
		var got struct {
			DidYouMean []v1.Suggestion `json:"did_you_mean"`
			Code       string          `json:"code"`
		}
		if err := json.Unmarshal(f.get("/v1/"+target).Body.Bytes(), &got); err != nil || got.Code != "" && got.Code != v1.CodeNotFound {
			t.Fatal(target, got.Code, err)
		}
		prints(t, target, got.DidYouMean, want)
	}
}

func TestWatchOfAnUnknownNameSuggests(t *testing.T) {
	_, _, data := watching(t, drugs(newFixture(t)), "/v1/watch?subject=metformin&predicate=price&lens=consensus").next()
	if !strings.Contains(data, `"did_you_mean":[{"subject":"Metformin","predicate":"price"}]`) {
		t.Errorf("the first event is %s", data)
	}
}
