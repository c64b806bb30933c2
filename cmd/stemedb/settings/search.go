package settings

import (
	"errors"
	"fmt"
	"net/url"
	"strings"

	"github.com/stemedb/stemedb/cmd/stemedb/otlp"
	"github.com/stemedb/stemedb/index/search/embedding"
)

// Search are the settings of the search index.
type Search struct {
	Enabled   bool
	Embedding embedding.Service

	apiKeyFile, headers, headersFile string
}

func searchSettings() []Setting {
	return []Setting{
		{Name: "search-enabled", Default: "true", Kind: Boolean, set: boolean(func(s *Server) *bool { return &s.Search.Enabled }),
			Help: "Keeps a full-text search index and serves /v1/search (docs/use/search.md)."},
		{Name: "embedding-url", Kind: URL, set: setEmbeddingURL,
			Help: "Embedding service for semantic search, such as `http://localhost:11434/v1/embeddings`. " +
				"It receives names, descriptions, values and queries."},
		{Name: "embedding-model", Kind: Text, set: text(func(s *Server) *string { return &s.Search.Embedding.Model }),
			Help: "Model to ask the embedding service for. Changing it rebuilds the search index."},
		{Name: "embedding-api-key", Kind: Text, Secret: true, set: text(func(s *Server) *string { return &s.Search.Embedding.APIKey }),
			Help: "Bearer token for the embedding service."},
		{Name: "embedding-api-key-file", Kind: Path, set: text(func(s *Server) *string { return &s.Search.apiKeyFile }),
			Help: "File that holds embedding-api-key."},
		{Name: "embedding-headers", Kind: Text, Secret: true, set: text(func(s *Server) *string { return &s.Search.headers }),
			Help: "Extra headers, such as Azure's `api-key=KEY`, written like otlp-headers."},
		{Name: "embedding-headers-file", Kind: Path, set: text(func(s *Server) *string { return &s.Search.headersFile }),
			Help: "File that holds embedding-headers."},
		{Name: "embedding-query-prefix", Kind: Text, set: text(func(s *Server) *string { return &s.Search.Embedding.QueryPrefix }),
			Help: "Put before queries; E5 needs `\"query: \"`."},
		{Name: "embedding-passage-prefix", Kind: Text, set: text(func(s *Server) *string { return &s.Search.Embedding.PassagePrefix }),
			Help: "Put before indexed texts; E5 needs `\"passage: \"`. Changing it rebuilds the search index."},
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
	s.Search.Embedding.URL = address.String()
	return nil
}

func (s *Search) loadAPIKey() (err error) {
	s.Embedding.APIKey, err = secretOf("embedding-api-key", s.Embedding.APIKey, s.apiKeyFile)
	return err
}

func (s *Search) loadHeaders() error {
	text, err := secretOf("embedding-headers", s.headers, s.headersFile)
	if err != nil {
		return err
	}
	if s.Embedding.Headers, err = otlp.ParseHeaders(text); err != nil {
		return fmt.Errorf("embedding-headers: %w", err)
	}
	return nil
}
