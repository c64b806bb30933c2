package ingest

import (
	"context"
	"fmt"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/claims/imported"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
)

// RecordExport records that an export has been imported. For one without a log index, it finds the earlier ones instead.
func (w *Writer) RecordExport(ctx context.Context, req Request, file v1.ImportedExport) (*v1.ImportStepsResponse, error) {
	if file.Database == "" {
		return nil, &fault.Error{Code: assertion.CodeMissingField, Field: "export.database", Detail: "it is empty", Fix: "give the cluster id from the header of the export"}
	}

	// A restricted API key imports only its own subjects, and must learn nothing of other selections.
	if scope := auth.Scope(req.Key); !strings.HasPrefix(file.Subject, scope) {
		file.Subject = scope + "*"
	}

	isAdmin := auth.May(req.Key, auth.Admin)
	if file.Index == 0 {
		return w.findEarlierExports(ctx, file, isAdmin)
	}

	act := imported.Event(file, isAdmin)
	act.At = w.config.Now()
	written, err := w.begin(ctx, req).send(&assertion.Admitted{Entry: act, Admission: assertion.Admission{Authority: auth.Actor(req.Key)}})
	if err != nil {
		return nil, err
	}
	return &v1.ImportStepsResponse{Index: written.Index}, nil
}

func (w *Writer) findEarlierExports(ctx context.Context, file v1.ImportedExport, forAdmin bool) (*v1.ImportStepsResponse, error) {
	ctx, cancel := context.WithTimeout(ctx, w.config.Timeout)
	defer cancel()

	answer := new(v1.ImportStepsResponse)
	err := w.config.Open.With(ctx, cluster.Consistency{}, func(view View) error {
		earlier, err := imported.Find(view.ActsByID, file, forAdmin)
		answer.Index, answer.Earlier = view.Applied().Index, &earlier
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("look for earlier imports from that database: %w", err)
	}
	return answer, nil
}
