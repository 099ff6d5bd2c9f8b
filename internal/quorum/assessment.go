package quorum

// Problem is a reason not to start a controller.
type Problem string

// Problems. The zero value means that the controller may be started.
const (
	NotInspected     Problem = "not-inspected"
	ForeignCluster   Problem = "foreign-cluster"
	WrongNodeID      Problem = "wrong-node-id"
	NoMetadataLog    Problem = "no-metadata-log"
	DamagedLog       Problem = "damaged-log" // unreadable, unreplayable, or created by a wipe
	StaleLog         Problem = "stale-log"   // from before a recovery, or from a replaced disk
	NotVoter         Problem = "not-a-voter"
	NoConfig         Problem = "no-config"
	EditedVoters     Problem = "edited-voters"
	NoMetaProperties Problem = "no-meta-properties"
	DiskFull         Problem = "disk-full"
)

// Assessment indicates whether a controller may be started in its current state. All quorum
// commands use the same one.
type Assessment struct {
	Problem Problem `json:"problem,omitempty"`
	// Reason is a clause about the controller, such as "its disk is full".
	Reason string `json:"reason,omitempty"`
	// Remedy is the action that the operator must take first. It is empty if only a plan can help.
	Remedy string `json:"remedy,omitempty"`
}

// MayStart reports whether the controller was inspected and nothing speaks against starting it.
func (a Assessment) MayStart() bool { return a.Problem == "" }

// NeedsRebuild reports whether the controller can only rejoin with a new metadata log, through a plan.
func (a Assessment) NeedsRebuild() bool {
	return a.Problem == NoMetadataLog || a.Problem == DamagedLog || a.Problem == StaleLog || a.Problem == NotVoter
}
