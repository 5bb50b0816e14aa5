package webhook

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/internal/githost"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// push holds the only fields that are read from a request.
type push struct {
	// repository is OWNER/NAME, or a GitLab project with its groups.
	repository         string
	ref, defaultBranch string
}

func isPush(header http.Header) bool {
	event := cmp.Or(header.Get("X-Gitea-Event"), header.Get("X-GitHub-Event"), header.Get("X-Gitlab-Event"))
	return slices.Contains([]string{"push", "Push Hook", "Tag Push Hook"}, event)
}

func decode(header http.Header, body []byte) (push, error) {
	if strings.HasPrefix(header.Get("Content-Type"), "application/x-www-form-urlencoded") { // GitHub's default
		form, err := url.ParseQuery(string(body))
		if err == nil && form.Has("payload") {
			body = []byte(form.Get("payload"))
		}
	}
	var payload struct {
		Ref        string `json:"ref"`
		Repository struct {
			FullName      string `json:"full_name"`
			DefaultBranch string `json:"default_branch"`
		} `json:"repository"`
		Project struct {
			Path          string `json:"path_with_namespace"`
			DefaultBranch string `json:"default_branch"`
		} `json:"project"`
	}
	err := json.Unmarshal(body, &payload)
	decoded := push{
		repository: cmp.Or(payload.Project.Path, payload.Repository.FullName), ref: payload.Ref,
		defaultBranch: cmp.Or(payload.Project.DefaultBranch, payload.Repository.DefaultBranch),
	}
	if err != nil || decoded.repository == "" || decoded.ref == "" {
		return push{}, errors.New("the body is not a push event in JSON, with a ref and a repository")
	}
	return decoded, nil
}

// concerns reports whether a source may follow what was pushed. Hosts are not compared, because the hub often reaches a server by another
// name than its public one. A wrong match costs one poll.
func (p push) concerns(source *changev1alpha1.GitSource) bool {
	if source == nil || !strings.HasSuffix(strings.ToLower("/"+githost.Path(source.Repo)), strings.ToLower("/"+p.repository)) {
		return false
	}
	if source.Semver != "" {
		return strings.HasPrefix(p.ref, "refs/tags/"+source.TagPrefix)
	}
	pushed, isBranch := strings.CutPrefix(p.ref, "refs/heads/")
	return isBranch && pushed == cmp.Or(source.Branch, p.defaultBranch, pushed)
}

type marker struct{ hubClient client.Client }

// mark sets status.lastPushTime of one Space for each address that a push concerns, so a repository with many Spaces costs one write. The
// fetch annotation would cost each of them a write, a request to the server and a new status.
func (m marker) mark(ctx context.Context, pushed push) (count int, err error) {
	spaces := &changev1alpha1.SpaceList{}
	if err := m.hubClient.List(ctx, spaces, client.UnsafeDisableDeepCopy); err != nil {
		return 0, fmt.Errorf("listing Spaces: %w", err)
	}
	first := map[string]*changev1alpha1.Space{}
	for i := range spaces.Items {
		space := &spaces.Items[i]
		if space.DeletionTimestamp != nil || !pushed.concerns(space.Spec.Git) {
			continue
		}
		if other := first[space.Spec.Git.Repo]; other == nil || space.UID < other.UID {
			first[space.Spec.Git.Repo] = space
		}
		count++
	}
	for _, space := range first {
		marked := space.DeepCopy()
		marked.Status.LastPushTime = ptr.To(metav1.NowMicro())
		if failure := m.hubClient.Status().Patch(ctx, marked, client.MergeFrom(space)); failure != nil {
			err = errors.Join(err, fmt.Errorf("writing the status of Space %s: %w", client.ObjectKeyFromObject(space), failure))
		}
	}
	return count, err
}
