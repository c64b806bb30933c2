package ingest

import "github.com/stemedb/stemedb/assertion"

// jsonSurplus is about how much longer the JSON of a claim is than its canonical line. It is charged
// too, so that a quota lasts for about as many claims in either form.
func jsonSurplus(a *assertion.Assertion) int64 {
	const fixedFields, signature, vectorComponent, hash = 170, 150, 8, 33
	return int64(fixedFields + signature*len(a.Signatures) + vectorComponent*len(a.Vector) + hash*len(a.DerivedFrom))
}

// readLine reads and validates the claim of a line in either form, notes the name of its source,
// and checks it against the API key.
func (w *write) readLine(line Line) (claim *assertion.Assertion, err error) {
	var source []byte
	if line.Canonical {
		if claim, source, err = assertion.DecodeLine(line.Text); err == nil {
			w.Bytes += jsonSurplus(claim)
		}
	} else {
		claim, err = assertion.DecodeJSON(line.Text)
	}
	if err == nil {
		err = w.validateClaim(claim)
	}
	switch {
	case err != nil:
		return nil, err
	case !line.Canonical:
		w.noteSourceName(claim, line.Text)
	case len(source) > 0 && w.sourceNames[claim.SourceHash] == "":
		w.nameSource(claim.SourceHash, string(source))
	}
	if err := w.mayStore(claim); err != nil {
		return nil, err
	}
	return claim, nil
}
