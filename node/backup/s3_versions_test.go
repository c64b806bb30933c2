package backup

import (
	"crypto/md5"
	"encoding/base64"
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"
)

func TestAnUploadCarriesAChecksum(t *testing.T) {
	content := noise(1, 1000)
	sum := md5.Sum(content)
	b, err := mockedBucket(t, "vault", accessKey, func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPut && r.Header.Get("Content-MD5") != base64.StdEncoding.EncodeToString(sum[:]) {
			w.WriteHeader(http.StatusBadRequest) // as AWS does with object lock
		}
		fmt.Fprint(w, "<ListBucketResult/>")
	})
	if err != nil {
		t.Fatal(err)
	}
	upload, err := b.Create(t.Context(), time.Unix(1, 0))
	if err == nil {
		err = upload.Put(t.Context(), "state", content)
	}
	if err != nil {
		t.Error(err)
	}
}

func TestOldVersionsThatMayHoldErasedContentAreFound(t *testing.T) {
	name := func(second int64) string { return Name(time.Unix(second, 0)) }
	erased := Erased{ClusterID: "c1", Index: 10, At: time.Unix(10, 0)}
	purged := full(13)
	purged.PurgedIndex = 10
	listing := ""
	list := func(element string, second int64, file string, latest bool) {
		listing += fmt.Sprintf("<%s><Key>db/%s/%s</Key><VersionId>%[2]s</VersionId><IsLatest>%[4]v</IsLatest></%[1]s>", element, name(second), file, latest)
	}
	list("DeleteMarker", 1, MetadataName, false) // its versions have expired
	list("Version", 2, "state", false)           // an upload that was abandoned
	list("Version", 3, "state", false)           // one that was repeated, of a backup that still counts
	list("Version", 3, MetadataName, true)
	for _, pruned := range []int64{4, 11, 12, 13, 14} {
		list("DeleteMarker", pruned, MetadataName, true)
		list("Version", pruned, MetadataName, false)
		list("Version", pruned, "state", false)
	}
	manifests := map[string][]byte{} // no other one needs to be read
	for second, m := range map[int64]Metadata{11: logOf(5, 11), 12: full(12), 13: purged} {
		manifests[name(second)] = written(t, m, nil)[MetadataName].Data
	}
	all := []string{name(2), name(4), name(11), name(12)}

	for what, tc := range map[string]struct {
		status  string
		refused []string // parameters of the requests that fail
		code    string
		want    []string
		fails   bool
	}{
		"enabled":                {status: "Enabled", want: all},
		"suspended":              {status: "Suspended", want: all},
		"never enabled":          {refused: []string{"versions"}, code: "AccessDenied"},
		"a store without any":    {refused: []string{"versioning", "versions"}, code: "NotImplemented"},
		"the setting is hidden":  {refused: []string{"versioning"}, code: "AccessDenied", want: all},
		"the listing is refused": {status: "Enabled", refused: []string{"versions"}, code: "AccessDenied", fails: true},
		"reading is refused":     {status: "Enabled", refused: []string{"versionId"}, code: "AccessDenied", want: all[:2], fails: true},
	} {
		t.Run(what, func(t *testing.T) {
			b, err := mockedBucket(t, "vault/db", accessKey, func(w http.ResponseWriter, r *http.Request) {
				switch query := r.URL.Query(); {
				case slices.ContainsFunc(tc.refused, query.Has):
					w.WriteHeader(http.StatusForbidden)
					fmt.Fprintf(w, "<Error><Code>%s</Code></Error>", tc.code)
				case query.Has("versioning"):
					fmt.Fprintf(w, "<VersioningConfiguration><Status>%s</Status></VersioningConfiguration>", tc.status)
				case query.Has("versions"):
					fmt.Fprintf(w, "<ListVersionsResult>%s</ListVersionsResult>", listing)
				case r.Method == http.MethodGet && manifests[query.Get("versionId")] != nil:
					w.Header().Set("Last-Modified", erased.At.UTC().Format(http.TimeFormat))
					w.Write(manifests[query.Get("versionId")])
				default:
					t.Errorf("unexpected request: %s %s", r.Method, r.URL)
				}
			})
			if err != nil {
				t.Fatal(err)
			}
			held, err := b.OldVersions(t.Context(), erased)
			isListed := func(h Held, name string) bool { return h.Name == name && h.OldVersions }
			if !slices.EqualFunc(held, tc.want, isListed) || (err != nil) != tc.fails {
				t.Errorf("got %v and %v, want %v", held, err, tc.want)
			}
		})
	}
}
