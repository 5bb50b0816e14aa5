package v1alpha1

const (
	// ChangedByAnnotation names the user who edits or deletes a Space, an object that it released, or a revision of its package. Users can
	// set it only to their own name. An enforced workflow requires it, since the hub has no other way to name the user in a ChangeRecord.
	ChangedByAnnotation = "change.wheelwright.dev/changed-by"
	// ChangedAtAnnotation gets a new value with each edit by wheel. If the workflow is not enforced, it shows that ChangedByAnnotation
	// is not left over from an earlier edit.
	ChangedAtAnnotation = "change.wheelwright.dev/changed-at"
	// GatedStagesAnnotation is on the objects that a protected Space released, with its stages, separated by commas.
	GatedStagesAnnotation = "change.wheelwright.dev/gated-stages"
	// RecordFinalizer keeps a deleted package revision until the deletion is recorded.
	RecordFinalizer = "change.wheelwright.dev/record"
)

// SpaceProtection is how the gates in the base's spec.workflow apply to a Space. The admission policies read it.
type SpaceProtection struct {
	// base is the Space that declares the workflow.
	Base string `json:"base"`
	// enforced is the base's spec.enforceWorkflow, or else the hub's default.
	// +optional
	Enforced bool `json:"enforced,omitempty"`
	// stage that selects the Space.
	// +optional
	Stage string `json:"stage,omitempty"`
	// gated is true if a stage with a gate selects this Space, or one that takes its changes from this variant.
	// +optional
	Gated bool `json:"gated,omitempty"`
	// stages whose approvers can make protected edits: the stages that make the Space gated. For the base and for other variants, they are
	// all stages that have a gate.
	// +listType=atomic
	Stages []string `json:"stages"`
	// trustedRevision is the revision that the Space had when it became protected. Later ones must pass the gate, or be forced.
	// +optional
	TrustedRevision int64 `json:"trustedRevision,omitempty"`
	// recorded is the state up to which the hub has written ChangeRecords.
	// +optional
	Recorded RecordedState `json:"recorded,omitempty"`
}

// RecordedState is what the hub compares a Space with, to find the changes that it has yet to record.
type RecordedState struct {
	// revision is the newest published revision.
	// +optional
	Revision int64 `json:"revision,omitempty"`
	// fields has a hash of each protected field that is set.
	// +optional
	Fields map[string]string `json:"fields,omitempty"`
	// changedAt is the value of the annotation change.wheelwright.dev/changed-at.
	// +optional
	ChangedAt string `json:"changedAt,omitempty"`
	// edits is how many were recorded.
	// +optional
	Edits int64 `json:"edits,omitempty"`
}

// ClosedWindow is a ChangeWindow that selected a Space while it was closed.
type ClosedWindow struct {
	Name string `json:"name"`
	// whereSpace is its selector at that time. An edit reevaluates the selection.
	WhereSpace string `json:"whereSpace"`
}

// IsGated reports whether a gate covers what the Space runs, whether it is enforced or not.
func (s *Space) IsGated() bool { return s.Status.Protection != nil && s.Status.Protection.Gated }

// IsEnforced reports whether the Space belongs to a base whose workflow is enforced.
func (s *Space) IsEnforced() bool { return s.Status.Protection != nil && s.Status.Protection.Enforced }

// IsProtected reports whether what the Space runs changes only through its gate, or by a user who may approve or force the stage.
func (s *Space) IsProtected() bool { return s.IsGated() && s.IsEnforced() }
