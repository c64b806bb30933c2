package client

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
)

// ConsoleLink returns an address that signs a browser in to the console, as the client's
// API key. It works once, within five minutes, and does not hold the key.
func (c *Client) ConsoleLink(ctx context.Context) (string, error) {
	var answer opened
	if err := c.do(ctx, call{method: http.MethodPost, path: "/console/link"}, &answer); err != nil {
		return "", err
	}
	defer answer.Body.Close()
	var link struct{ Path string }
	if err := json.NewDecoder(answer.Body).Decode(&link); err != nil {
		return "", fmt.Errorf("the answer of %s cannot be read: %w", answer.endpoint, err)
	}
	return answer.endpoint + link.Path, nil
}
