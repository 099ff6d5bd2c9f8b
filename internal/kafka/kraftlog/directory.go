package kraftlog

import "slices"

// Directory gives access to the files of a metadata log.
type Directory struct {
	Names []string
	// Size returns the expected size of a file, or 0. It only sizes buffers, so it may be out of date.
	Size func(name string) int64
	// ReadInto fills b from an offset. It reads fewer bytes only at the end of the file.
	ReadInto func(name string, offset int64, b []byte) (int, error)
}

// reserve returns an empty buffer for an expected size. The extra byte lets the last read see
// the end of the file; the limit keeps a damaged file from causing a huge allocation.
func reserve(size int64) []byte { return make([]byte, 0, max(0, min(size, 1<<30))+1) }

// appendChunk reads from an offset into the free capacity of b, which grows only when it is full.
func (d Directory) appendChunk(b []byte, name string, offset int64) (_ []byte, more bool, err error) {
	if len(b) == cap(b) {
		b = slices.Grow(b, max(len(b), 64<<10))
	}
	free := b[len(b):min(cap(b), len(b)+chunkBytes)]
	n, err := d.ReadInto(name, offset, free)
	return b[:len(b)+n], n == len(free), err
}

// segmentReader reads the segments of one log through one buffer.
type segmentReader struct {
	Directory
	buffer []byte
	unread int64 // the expected bytes from the current batch to the end of the log
}

func newSegmentReader(d Directory, segments []string) *segmentReader {
	r := &segmentReader{Directory: d}
	for _, name := range segments {
		r.unread += d.Size(name)
	}
	r.buffer = reserve(min(r.unread, chunkBytes-1))
	return r
}
