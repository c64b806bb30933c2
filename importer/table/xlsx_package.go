package table

import (
	"archive/zip"
	"context"
	"path"
	"strings"
)

// usualWorkbookPart is where Excel keeps the list of sheets. Other programs may choose another place.
const usualWorkbookPart = "xl/workbook.xml"

// packageLinks is the part that says where the workbook is.
const packageLinks = "_rels/.rels"

// partKey identifies a part, whose name may differ in case and in the kind of slashes.
func partKey(name string) string {
	return strings.TrimPrefix(strings.ToLower(strings.ReplaceAll(name, `\`, "/")), "/")
}

// marksWorkbook reports whether an entry makes a zip archive an Office document.
func marksWorkbook(entry *zip.File) bool {
	key := partKey(entry.Name)
	return key == usualWorkbookPart || key == packageLinks
}

// mainPart finds the part with the list of sheets.
func (w *workbook) mainPart(ctx context.Context) (string, error) {
	if w.parts[packageLinks] == nil {
		return usualWorkbookPart, nil
	}
	_, byType, err := w.links(ctx, "")
	switch part := byType["officeDocument"]; {
	case err != nil:
		return "", err
	case path.Ext(part) == ".bin":
		return "", unsupported(foreignZipParts["xl/workbook.bin"])
	case w.parts[partKey(part)] != nil:
		return part, nil
	}
	return usualWorkbookPart, nil
}

// links returns the parts that a part refers to. The empty name stands for the whole package.
func (w *workbook) links(ctx context.Context, from string) (byID, byType map[string]string, err error) {
	type relationships struct {
		All []struct {
			ID     string `xml:"Id,attr"`
			Type   string `xml:"Type,attr"`
			Target string `xml:"Target,attr"`
		} `xml:"Relationship"`
	}
	folder, name := path.Split(from)
	byID, byType = map[string]string{}, map[string]string{}
	return byID, byType, eachElement(ctx, w, folder+"_rels/"+name+".rels", "Relationships", func(links relationships) error {
		for _, link := range links.All {
			part, absolute := strings.CutPrefix(link.Target, "/")
			if !absolute {
				part = path.Join(folder, part)
			}
			byID[link.ID], byType[path.Base(link.Type)] = part, part
		}
		return nil
	})
}
