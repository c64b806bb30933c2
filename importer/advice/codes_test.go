package advice

import (
	"slices"
	"testing"

	"github.com/stemedb/stemedb/client"
)

func TestALeadingZeroMakesCodesOfWholeNumbers(t *testing.T) {
	s, names := surveyOf(t, "town,postcode,count,depth,change,padded Dresden,01067,0,007,007,01 Berlin,10115,12,12,-3,02 Jena,NA,5,1.5,4,03")
	if got := s.CodeColumns(t.Context(), names, nil, client.Query{}); !slices.Equal(got, []string{"postcode"}) {
		t.Errorf("the codes are in %q, want only postcode", got)
	}
}
