package docs

import (
	"strings"
	"testing"

	"golang.org/x/text/language"
	"golang.org/x/text/message"

	"github.com/stemedb/stemedb/api/receipt"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/limits"
	"github.com/stemedb/stemedb/lens/trust"
	"github.com/stemedb/stemedb/lens/truth"
)

// Figures that pages give are those of the code.
func TestFigures(t *testing.T) {
	write := message.NewPrinter(language.English).Sprintf // 10,000
	figures := map[string][]string{
		"docs/reference/http-api.md": {write("at most %d claims", v1.MaxBatchClaims), write("(1 to %d, default %d)", v1.MaxLimit, v1.DefaultLimit)},
		"docs/reference/lenses.md":   {write("the newest %d claims", v1.MaxScannedClaims)},
		"docs/operate/quotas.md": {
			write("%d units an hour", limits.BaseQuota), write("the first %d claims", limits.FreeAfter), write("carry %d claims", v1.MaxBatchClaims),
		},
		"docs/reference/quotas.md": {
			write("%d units per clock hour", limits.BaseQuota), write("source | %d |", limits.CostAssert), write("a vote | %d |", limits.CostVote),
			write("the first %d claims", limits.FreeAfter), write("is %.1f or more", limits.FreeTrust),
		},
		"docs/reference/receipts.md": {write("at most %d claims", receipt.MaxClaims)},
		"docs/reference/trust.md": {
			write("At most %d agents and %d pairs", trust.MaxAgents, trust.MaxRecords),
		},
		"docs/reference/truth-methods.md": {
			write("up to %d claims", truth.MaxClaims), write("At most %d rates", truth.MaxRecords), write("least %d claims", truth.MinVoices),
		},
	}
	for class := range assertion.SourceClass(assertion.NumTiers) {
		halfLife := "none"
		if s := class.HalfLifeSeconds(); s > 0 {
			halfLife = write("%.0f", s/86400)
		}
		figures["docs/reference/answers.md"] = append(figures["docs/reference/answers.md"], write("| %s | %d | %.2f | %s |", class, class.Tier(), class.Weight(), halfLife))
	}
	for page, wanted := range figures {
		text := strings.Join(strings.Fields(read(t, page)), " ")
		for _, figure := range wanted {
			if !strings.Contains(text, figure) {
				t.Errorf("%s does not say %q", page, figure)
			}
		}
	}
}
