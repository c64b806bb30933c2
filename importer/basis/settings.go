package basis

import (
	"context"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

// searchedPages bounds the pages of a source's imports that SettingsText reads.
const searchedPages = 10

// SettingsText returns the stored settings of a source's latest edition. If there is none, or it has none, they are those
// of the latest plain import since.
func SettingsText(ctx context.Context, node ImportLister, source string) (text string, editions bool, _ error) {
	hash, cursor := client.SourceHash(source), ""
	for range searchedPages {
		page, err := node.Imports(ctx, &hash, cursor, ImportsPerPage)
		if err != nil {
			return "", false, err
		}
		team := ""
		if page.Rights != nil {
			team = page.Rights.SubjectPrefix
		}
		for _, made := range page.Imports {
			of := &made.Sources[0]
			ofOtherTeam := of.Team != "" && of.Team != team && of.Settings == ""
			if made.State == v1.ImportUndone || ofOtherTeam {
				continue
			}
			if of.Settings != "" && (text == "" || of.Edition != nil) {
				text = of.Settings
			}
			if of.Edition != nil {
				return text, true, nil
			}
		}
		hasEdition := !page.Edition.IsZero()
		if page.NextCursor == "" || text != "" && !hasEdition {
			break
		}
		cursor = page.NextCursor
	}
	return text, false, nil
}
