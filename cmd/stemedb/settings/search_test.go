package settings

import "testing"

func TestEmbeddingURL(t *testing.T) {
	for given, want := range map[string]string{
		"http://localhost:8080":            "http://localhost:8080/v1/embeddings",
		"http://localhost/proxy/v1/":       "http://localhost/proxy/v1/embeddings",
		"https://localhost/embeddings?v=2": "https://localhost/embeddings?v=2",
		"localhost:8080":                   "",
		"http://me:secret@localhost":       "",
	} {
		var s Server
		if err := setEmbeddingURL(&s, given); s.Search.Embedding.URL != want || (err != nil) != (want == "") {
			t.Errorf("%s: %q, %v; want %q", given, s.Search.Embedding.URL, err, want)
		}
	}
}
