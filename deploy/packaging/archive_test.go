package main

import (
	"archive/zip"
	"bytes"
	"io/fs"
	"testing"
	"time"
)

func TestZip(t *testing.T) {
	var written bytes.Buffer
	files := below("release", []file{{name: "stemectl.exe", mode: executable, data: []byte("program")}})
	must(t, writeZip(&written, files, time.Unix(earliestTime, 0).UTC()))

	archive, err := zip.NewReader(bytes.NewReader(written.Bytes()), int64(written.Len()))
	must(t, err)
	data, err := fs.ReadFile(archive, "release/stemectl.exe")
	must(t, err)
	if entry := archive.File[0]; string(data) != "program" || entry.Mode() != executable || entry.Modified.Unix() != earliestTime {
		t.Errorf("read %q with mode %v and time %v", data, entry.Mode(), entry.Modified)
	}
}
