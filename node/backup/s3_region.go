package backup

import (
	"net/http"
	"regexp"
	"sync"

	"github.com/minio/minio-go/v7"
)

// regionPattern keeps what a store names from becoming anything but one part of a host name.
var regionPattern = regexp.MustCompile(`^[A-Za-z0-9_-]{1,63}$`)

// regionalClient sends requests that are signed for the region of a bucket. The region that the environment
// names is only a first guess, since it is often just where its user usually works. The library follows a store
// to another region only if it was given none.
type regionalClient struct {
	host string

	mu      sync.Mutex
	options minio.Options
	client  *minio.Client
}

func newRegionalClient(host string, options minio.Options) (*regionalClient, error) {
	c := &regionalClient{host: host, options: options}
	return c, c.moveTo(options.Region)
}

// do makes a request. If the store refuses it and names another region, it repeats the request there.
func (c *regionalClient) do(request func(*minio.Client) error) error {
	client, region := c.current()
	err := request(client)

	refusal := minio.ToErrorResponse(err)
	mayBeForRegion := refusal.StatusCode >= http.StatusMultipleChoices && refusal.StatusCode <= http.StatusForbidden
	if !mayBeForRegion || refusal.Region == region || !regionPattern.MatchString(refusal.Region) {
		return err
	}

	if err := c.moveTo(refusal.Region); err != nil {
		return err
	}
	client, _ = c.current()
	return request(client)
}

func (c *regionalClient) current() (client *minio.Client, region string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.client, c.options.Region
}

func (c *regionalClient) moveTo(region string) error {
	c.mu.Lock()
	defer c.mu.Unlock()

	options := c.options
	options.Region = region
	client, err := minio.New(c.host, &options)
	if err != nil {
		return err
	}
	c.client = client
	c.options.Region = region
	return nil
}
