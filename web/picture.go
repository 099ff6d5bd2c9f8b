package web

import (
	"migrator/internal/engine/status"
)

// Picture describes the two sides that can hold the metadata, and the flow between them.
type Picture struct {
	KRaft, ZooKeeper string // what each side does
	Flow             string
	Arrow            string // CSS classes: the direction and the tone of the flow
	Controls         string // the side that controls the brokers: kraft, zookeeper, or empty if unknown
}

const (
	holds     = "hold the metadata"
	keepsCopy = "keeps a copy for a revert"
)

var pictures = map[status.MetadataState]Picture{
	status.InZooKeeper:      {"are not in use", "holds the metadata", "", "", "zookeeper"},
	status.BeingMigrated:    {"are loading the metadata", "holds the metadata", "metadata migration", "to-kraft running", ""},
	status.DualWriting:      {holds, keepsCopy, "dual write", "to-zookeeper", "kraft"},
	status.DualWriteHalted:  {holds, "has the last copy", "✗ dual write has stopped", "to-zookeeper fail", "kraft"},
	status.DualWriteDiffers: {holds, "has a copy that differs", "✗ the two sides differ", "to-zookeeper fail", "kraft"},
	status.DualWriteUnknown: {holds, keepsCopy, "? dual write is not confirmed", "to-zookeeper unconfirmed", "kraft"},
	status.InKRaft:          {holds, "is no longer used", "", "", "kraft"},
	status.HolderUnknown:    {"", "", "? which side holds the metadata is unknown", "", ""},
}

func pictureOf(s status.Status) Picture {
	p := pictures[s.Metadata.State]
	switch behind := s.Metadata.Behind; {
	case behind == nil:
	case *behind <= 1: // the high watermark is the offset after the last record
		p.Flow += ", caught up"
	default:
		p.Flow += ", " + counted(int(*behind), "record") + " behind"
	}
	return p
}
