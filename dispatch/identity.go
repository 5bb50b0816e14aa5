package dispatch

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// AddonName is the name of the OCM addon that runs Wheelwright's agent.
const AddonName = "wheelwright"

// AddonOwner is the owner kind of query works.
const AddonOwner = "ManagedClusterAddOn"

// Labels and annotations of a work. They are written atomically with the content that they describe.
const (
	// KindLabel is set on every Wheelwright work, to KindObject, KindChunk, KindQuestion or KindNamespace.
	KindLabel = "dispatch.wheelwright.dev/work"
	// KindObject marks a work that carries an object for an owner.
	KindObject = "object"
	// KindQuestion marks a work that carries a query to a cluster's agent, for an owner of kind AddonOwner.
	KindQuestion = "question"
	// KindNamespace marks a work that carries a namespace, which all owners share.
	KindNamespace = "namespace"
	// OwnerUIDLabel holds the UID of the owner on the hub. Pruning selects by it.
	OwnerUIDLabel = "dispatch.wheelwright.dev/owner-uid"
	// NamespaceLabel holds the namespace on the spoke that the work needs, or carries.
	NamespaceLabel = "dispatch.wheelwright.dev/namespace"
	// SigningEpochLabel holds Terms.SigningEpoch at the time of the write, to select the works that need re-signing.
	SigningEpochLabel = "dispatch.wheelwright.dev/signing-epoch"

	// OwnerAnnotation names the owner: kind, namespace and name, separated by slashes.
	OwnerAnnotation = "dispatch.wheelwright.dev/owner"
	// ObjectAnnotation holds a human-readable description of the object.
	ObjectAnnotation = "dispatch.wheelwright.dev/object"
	// ContentHashAnnotation holds the Content.Hash of the work's object.
	ContentHashAnnotation = "dispatch.wheelwright.dev/content-hash"
	// RevisionAnnotation holds the revision that the object carries.
	RevisionAnnotation = "dispatch.wheelwright.dev/revision"
	// SequenceAnnotation holds the sequence number of the signed statement.
	SequenceAnnotation = "dispatch.wheelwright.dev/sequence"
)

// Owner is the hub object on whose behalf a work is delivered.
type Owner struct {
	Kind      string
	Namespace string
	Name      string
	UID       types.UID
}

func (o Owner) String() string { return o.Kind + "/" + o.Namespace + "/" + o.Name }

// ParseOwner returns the owner of a work. It returns false for a work without one, such as a namespace work.
func ParseOwner(work metav1.Object) (Owner, bool) {
	parts := strings.Split(work.GetAnnotations()[OwnerAnnotation], "/")
	uid := work.GetLabels()[OwnerUIDLabel]
	if len(parts) != 3 || uid == "" {
		return Owner{}, false
	}
	return Owner{Kind: parts[0], Namespace: parts[1], Name: parts[2], UID: types.UID(uid)}, true
}

// WorkName returns the name of the work that carries an object. It depends only on the object, so two owners that
// deliver the same object to a cluster collide on one work. The hash makes it unique; the prefix is for readability.
func WorkName(kind, namespace, name string) string {
	const readable = 40
	sum := sha256.Sum256(fmt.Appendf(nil, "%s\n%s\n%s", kind, namespace, name))
	if len(name) > readable {
		name = strings.TrimRight(name[:readable], "-.")
	}
	return strings.ToLower(kind) + "-" + name + "-" + hex.EncodeToString(sum[:10])
}

// WorkName returns the name of the work that carries this content.
func (c *Content) WorkName() string { return c.workName }
