package execute

import (
	"strings"
	"testing"

	"migrator/internal/kafka/kraftlog"
)

func TestWording_FinalImageFallsBackToThePolledOne(t *testing.T) {
	e := &Executor{blobs: blobsOf{}}
	got, err := e.saveFinalImage(t.Context(), Task{Kept: &kraftlog.Image{HasOffset: true, Offset: 7}})
	if err != nil || !strings.HasPrefix(got.Detail, "0 topics at offset 7, as last polled: ") {
		t.Errorf("%+v, %v", got, err)
	}
}
