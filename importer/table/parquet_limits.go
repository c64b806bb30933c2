package table

import (
	"bufio"
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/andybalholm/brotli"
	"github.com/klauspost/compress/snappy"
	"github.com/klauspost/compress/zstd"
	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/compress"
	"github.com/parquet-go/parquet-go/encoding/thrift"
	"github.com/parquet-go/parquet-go/format"
	"github.com/pierrec/lz4/v4"
)

// maxPageBytes bounds the pages that are in memory together. parquet-go allocates
// what a page header declares and unpacks whatever follows, so both are checked here.
const maxPageBytes = 256 << 20

var (
	errPageOverflow = errors.New("a page is larger than its header declares")
	errLongRow      = fmt.Errorf("a row is longer than %d MiB: shorten or remove it", MaxRowBytes>>20)
)

func openBoundedParquet(f *File) (*parquet.File, error) {
	file, err := parquet.OpenFile(f.content, f.content.Size(), parquet.SkipPageIndex(true), parquet.SkipBloomFilters(true),
		parquet.FileCompressionCodecs(
			boundedCodec{&parquet.Snappy}, boundedCodec{&parquet.Gzip}, boundedCodec{&parquet.Brotli},
			boundedCodec{&parquet.Zstd}, boundedCodec{&parquet.Lz4Raw}))
	if err != nil {
		return nil, fmt.Errorf("it is damaged or incomplete: %w", err)
	}
	if len(file.Schema().Columns()) > maxColumns {
		return nil, fmt.Errorf("more than %d columns", maxColumns)
	}
	// Run-length encoding packs any number of rows into a few bytes.
	rowsLeft := f.MaxBytes / int64(1+len(file.Schema().Columns()))
	for _, group := range file.RowGroups() {
		rowsLeft -= max(group.NumRows(), 0)
		if rowsLeft < 0 {
			return nil, f.tooLarge()
		}
	}
	return file, nil
}

// checkPageSizes refuses column chunks whose largest pages would not fit together.
func checkPageSizes(ctx context.Context, f *File, chunks []format.ColumnChunk) error {
	const bytesPerValue = 8
	limit, total := min(maxPageBytes, f.MaxBytes), int64(0)
	for _, chunk := range chunks {
		start := cmp.Or(chunk.MetaData.DictionaryPageOffset, chunk.MetaData.DataPageOffset)
		pages := bufio.NewReader(contextReader{ctx, io.NewSectionReader(f.content, start, chunk.MetaData.TotalCompressedSize)})
		headers := thrift.NewDecoder(new(thrift.CompactProtocol).NewReader(pages))
		var largest int64
		for {
			if _, err := pages.Peek(1); errors.Is(err, io.EOF) {
				break
			}
			var h format.PageHeader
			if err := headers.Decode(&h); err != nil {
				return fmt.Errorf("a page header is damaged: %w", err)
			}
			if _, err := pages.Discard(int(h.CompressedPageSize)); err != nil {
				return fmt.Errorf("a page is incomplete: %w", err)
			}
			values := max(h.DataPageHeader.V.NumValues, h.DataPageHeaderV2.V.NumValues, h.DictionaryPageHeader.V.NumValues)
			if int64(h.UncompressedPageSize) > MaxRowBytes*int64(max(values, 1)) {
				return errLongRow
			}
			largest = max(largest, int64(h.UncompressedPageSize), int64(h.CompressedPageSize), bytesPerValue*int64(values))
		}
		total += largest
		if total > limit {
			return fmt.Errorf("its pages need more than %d MiB of memory: write it with smaller pages", limit>>20)
		}
	}
	return nil
}

// boundedCodec decodes no more than fits in the buffer that was sized for the page.
type boundedCodec struct{ compress.Codec }

func (c boundedCodec) Decode(dst, src []byte) ([]byte, error) {
	if len(src) == 0 {
		return dst[:0], nil
	}
	switch c.CompressionCodec() {
	case format.Snappy:
		if n, err := snappy.DecodedLen(src); err == nil && n > cap(dst) {
			return nil, errPageOverflow
		}
		return snappy.Decode(dst, src)
	case format.Lz4Raw:
		n, err := lz4.UncompressBlock(src, dst[:cap(dst)])
		return dst[:n], err
	case format.Zstd:
		decoder, err := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecodeAllCapLimit(true))
		if err != nil {
			return nil, err
		}
		defer decoder.Close()
		return decoder.DecodeAll(src, dst[:0])
	case format.Gzip:
		r, err := gzip.NewReader(bytes.NewReader(src))
		if err != nil {
			return nil, err
		}
		return readPage(dst, r)
	default:
		return readPage(dst, brotli.NewReader(bytes.NewReader(src)))
	}
}

func readPage(dst []byte, r io.Reader) ([]byte, error) {
	n, err := io.ReadFull(r, dst[:cap(dst)])
	if err == nil || errors.Is(err, io.ErrUnexpectedEOF) { // the buffer may be larger than the page
		_, err = io.ReadFull(r, make([]byte, 1))
	}

	if errors.Is(err, io.EOF) {
		return dst[:n], nil
	}
	return nil, cmp.Or(err, errPageOverflow)
}
