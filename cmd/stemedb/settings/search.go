package settings

import (
	"errors"
	"net/url"
	"strings"
)

// Search are the settings of the search index.
type Search struct {
	Enabled bool
	// EmbeddingURL is the whole address of the embeddings route; "" is none.
	EmbeddingURL, EmbeddingModel, EmbeddingAPIKey string

	apiKeyFile string
}

func searchSettings() []Setting {
	return []Setting{
		{Name: "search-enabled", Default: "true", Kind: Boolean, set: boolean(func(s *Server) *bool { return &s.Search.Enabled }),
			Help: "Keeps a search index and serves /v1/search (docs/use/search.md)."},
		{Name: "embedding-url", Kind: URL, set: setEmbeddingURL,
			Help: "Embedding service for search by meaning, such as `http://localhost:11434/v1/embeddings`. " +
				"It receives names, descriptions, values and queries."},
		{Name: "embedding-model", Kind: Text, set: text(func(s *Server) *string { return &s.Search.EmbeddingModel }),
			Help: "Model to ask the embedding service for. Changing it rebuilds the search index."},
		{Name: "embedding-api-key", Kind: Text, Secret: true, set: text(func(s *Server) *string { return &s.Search.EmbeddingAPIKey }),
			Help: "Bearer token for the embedding service."},
		{Name: "embedding-api-key-file", Kind: Path, set: text(func(s *Server) *string { return &s.Search.apiKeyFile }),
			Help: "File that holds embedding-api-key."},
	}
}

// setEmbeddingURL also takes the base URLs that clients of such services are usually given.
func setEmbeddingURL(s *Server, value string) error {
	if value == "" {
		return nil
	}
	address, err := url.Parse(value)
	if err != nil || address.Host == "" || address.Scheme != "http" && address.Scheme != "https" {
		return errors.New("not an http or https URL, such as http://localhost:11434/v1/embeddings")
	}
	if address.User != nil {
		return errors.New("the URL holds credentials: give the token in embedding-api-key")
	}
	if path := strings.TrimSuffix(address.Path, "/"); path == "" || strings.HasSuffix(path, "/v1") {
		address.Path = strings.TrimSuffix(path, "/v1") + "/v1/embeddings"
	}
	s.Search.EmbeddingURL = address.String()
	return nil
}

func (s *Search) loadAPIKey() (err error) {
	s.EmbeddingAPIKey, err = secretOf("embedding-api-key", s.EmbeddingAPIKey, s.apiKeyFile)
	return err
}
