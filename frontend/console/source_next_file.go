package console

import (
	"regexp"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/settings"
)

// nextFile says how the next file of a source gets in: by an upload, or by the job that owns the source.
type nextFile struct {
	// Upload is the address of the import page. It is empty if there is a Job.
	Upload string
	Job    *settings.Job
	// Command loads the job.
	Command string
}

// nextFile returns nil unless the visitor may import, and one of the names is that of an imported source.
func (v *visit) nextFile(source assertion.Hash, editions *editionsView, names ...string) (*nextFile, error) {
	if !v.Writer() || len(editions.Rows) == 0 {
		return nil, nil
	}
	for _, name := range append(names, editions.Rows[0].Sources[0].Name) {
		if client.SourceHash(name) != source {
			continue
		}
		known, err := settings.Find(v.ctx, v.api, name)
		if err != nil {
			return nil, err
		}
		if known != nil && known.Job != nil {
			return &nextFile{Job: known.Job, Command: loadCommand(known.Job)}, nil
		}
		return &nextFile{Upload: address("/console/import", "source", name)}, nil
	}
	return nil, nil
}

var plainFileName = regexp.MustCompile(`^\w[\w.-]*$`)

// loadCommand is the command that loads a job, in the folder of its file.
func loadCommand(job *settings.Job) string {
	if plainFileName.MatchString(job.File) {
		return "stemectl load " + job.File
	}
	return "stemectl load './" + strings.ReplaceAll(job.File, "'", `'\''`) + "'"
}
