package httpapi

import (
	"bytes"
	"fmt"
	"net/http"
	"strconv"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/fault"
)

// maxPooledBuffer keeps a few large bodies from pinning their memory.
const maxPooledBuffer = 256 << 10

// buffer returns an empty buffer for the body of a request or an answer.
func (s *Server) buffer() *bytes.Buffer {
	if buffer, ok := s.buffers.Get().(*bytes.Buffer); ok {
		return buffer
	}
	return new(bytes.Buffer)
}

// release takes a buffer back. Nothing may refer to its bytes any more.
func (s *Server) release(buffer *bytes.Buffer) {
	if buffer.Cap() <= maxPooledBuffer {
		buffer.Reset()
		s.buffers.Put(buffer)
	}
}

// answer writes a JSON body. It is encoded whole first, so that an answer that
// cannot be encoded becomes a problem and not half a body.
func (s *Server) answer(c *call, status int, media string, body any) error {
	buffer := s.buffer()
	defer s.release(buffer)
	if err := encodeAnswer(buffer, body); err != nil {
		return fmt.Errorf("encode the answer: %w", err)
	}
	if err := checkResponseSize(buffer.Len()); err != nil {
		return err
	}
	if err := s.auditShown(c, body); err != nil {
		return err
	}
	send(c, status, media, buffer.Bytes())
	return nil
}

// maxResponseBytes bounds a JSON response, and an event of a watch. The SDKs read 256 MiB, which leaves room for the
// other fields of an event.
const maxResponseBytes = 256<<20 - 1<<10

// checkResponseSize refuses a response that the SDKs would not read.
func checkResponseSize(bytes int) error {
	if bytes <= maxResponseBytes {
		return nil
	}
	return &fault.Error{Code: v1.CodeInvalidParameter, Detail: fmt.Sprintf("the response would have %d bytes, and the limit is %d", bytes, maxResponseBytes),
		Fix: "narrow the read by a filter or a limit, or ask without a receipt"}
}

// ok answers 200 with JSON.
func (s *Server) ok(c *call, body any) error {
	return s.answer(c, http.StatusOK, v1.MediaJSON, body)
}

// send writes a body. That the client is gone is no error of the server.
func send(c *call, status int, media string, body []byte) {
	c.memory.Answered()
	header := c.Response().Header()
	header["Content-Type"] = []string{media}
	header["Content-Length"] = []string{strconv.Itoa(len(body))}
	c.Response().WriteHeader(status)
	_, _ = c.Response().Write(body)
}

// begin sends the headers of a long answer, and reports whether the client wants
// its body: one that asks with HEAD does not.
func begin(c *call, media string) bool {
	c.memory.Answered()
	c.Response().Header()["Content-Type"] = []string{media}
	c.Response().WriteHeader(http.StatusOK)
	return c.Request().Method != http.MethodHead
}

// setIndex tells the log index that the answer rests on.
func setIndex(c *call, index uint64) {
	c.Response().Header()[v1.HeaderIndex] = []string{strconv.FormatUint(index, 10)}
}
