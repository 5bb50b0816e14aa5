package git

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/format/packfile"
	"github.com/go-git/go-git/v5/plumbing/object"
	"github.com/go-git/go-git/v5/plumbing/protocol/packp"
	"github.com/go-git/go-git/v5/plumbing/protocol/packp/capability"
	"github.com/go-git/go-git/v5/plumbing/transport"
	"github.com/go-git/go-git/v5/plumbing/transport/client"

	"wheelwright.dev/wheelwright/hub/packages/content"
)

// ErrTagTaken means that the tag belongs to another revision.
var ErrTagTaken = errors.New("the tag is taken")

// maxPushAttempts bounds the retries of a push that races with other writers.
const maxPushAttempts = 5

// Publication is a package that is to be published.
type Publication struct {
	Branch, Directory, Tag string
	Files                  content.Files
	// ExactModes clears the executable bits on the branch even if Files lists no executables.
	ExactModes bool
	// ID is recorded in the commit, so that an interrupted publication is not repeated.
	ID string
	// Order names the ChangeOrder, if any. It is also recorded in the commit; see Found.Order.
	Order  string
	Author string
	Time   time.Time
	// Known are the commits of the revisions that this one may replace on the branch, most likely first. It defaults to
	// the commits of all tags Directory/vN.
	Known []string
}

const (
	trailer      = "Package-Revision: "
	orderTrailer = "Change-Order: "
)

func subject(tag string) string { return "Publish " + tag + "\n" }

func (p Publication) message() string {
	message := subject(p.Tag) + "\n" + trailer + p.ID + "\n"
	if p.Order != "" {
		message += orderTrailer + p.Order + "\n"
	}
	return message
}

func (p Publication) signature() object.Signature {
	email := p.Author
	if !strings.Contains(email, "@") {
		email += "@wheelwright"
	}
	return object.Signature{Name: p.Author, Email: email, When: p.Time}
}

// Publish commits the package to its branch, tags the commit, and returns its hash. The push is atomic if the server
// supports that; otherwise a retry tags a commit that was left untagged. It returns ErrTagTaken if another revision has
// the tag.
func (r *Remote) Publish(ctx context.Context, publication Publication) (string, error) {
	return call(ctx, r, func(ctx context.Context) (string, error) { return r.publish(ctx, publication) })
}

func (r *Remote) publish(ctx context.Context, publication Publication) (string, error) {
	var refused *refusedError
	tried := ""
	for range maxPushAttempts {
		references, err := r.references(ctx)
		if err != nil {
			return "", err
		}
		if references["refs/tags/"+publication.Tag] != "" {
			return r.published(ctx, publication)
		}
		head := references["refs/heads/"+publication.Branch]
		if refused != nil && head == tried && !strings.Contains(refused.Error(), "cannot lock ref") {
			break // not a race, so the server would refuse again
		}
		commit, err := r.push(ctx, publication, references)
		if !errors.As(err, &refused) {
			return commit, err
		}
		tried = head
	}
	return "", refused
}

// published returns the commit of a publication that was already pushed.
func (r *Remote) published(ctx context.Context, publication Publication) (string, error) {
	if err := r.fetch(ctx); err != nil {
		return "", err
	}
	commit, err := r.commitOf("refs/tags/" + publication.Tag)
	if err != nil {
		return "", fmt.Errorf("reading the tag %s: %w", publication.Tag, err)
	}
	if !strings.Contains(commit.Message, trailer+publication.ID+"\n") {
		return "", ErrTagTaken
	}
	return commit.Hash.String(), nil
}

// push puts the package on top of the branch.
func (r *Remote) push(ctx context.Context, publication Publication, references map[string]string) (string, error) {
	if err := r.CheckBranch(references, publication.Branch); err != nil {
		return "", err
	}
	planned, err := r.plan(publication, references)
	if errors.Is(err, plumbing.ErrObjectNotFound) || errors.Is(err, ErrChanged) { // the clone may lack the newest commits
		if err = r.fetch(ctx); err == nil {
			planned, err = r.plan(publication, references)
		}
	}
	if err == nil {
		err = r.send(ctx, planned.objects, planned.commands...)
	}
	if err != nil {
		return "", err
	}
	return planned.commands[0].New.String(), nil
}

// update is what a push sends.
type update struct {
	objects  []plumbing.Hash
	commands []*packp.Command
}

// plan writes the commit of a publication into the clone.
func (r *Remote) plan(publication Publication, references map[string]string) (*update, error) {
	branch := &packp.Command{Name: plumbing.NewBranchReferenceName(publication.Branch)}
	tag := &packp.Command{Name: plumbing.NewTagReferenceName(publication.Tag)}
	var head *object.Commit
	var err error
	if branch.Old = plumbing.NewHash(references[branch.Name.String()]); !branch.Old.IsZero() {
		if head, err = r.clone.CommitObject(branch.Old); err != nil {
			return nil, fmt.Errorf("reading commit %s of %s: %w", branch.Old, r.url, err)
		}
	}
	before, err := r.folderAt(head, publication.Directory)
	if err != nil {
		return nil, err
	}
	objects := &writer{remote: r}
	folder, err := objects.contents(publication, before)
	if err != nil {
		return nil, fmt.Errorf("writing the files: %w", err)
	}
	if before != nil && before.Hash == folder { // an earlier attempt may have pushed the branch, but not the tag
		isOurs := func(commit *object.Commit) bool { return commit.Message == publication.message() }
		last, err := r.lastChange(head, publication.Directory, isOurs)
		if err != nil {
			return nil, err
		}
		if isOurs(last) {
			tag.New = last.Hash
			return &update{commands: []*packp.Command{tag}}, nil
		}
	}
	if head != nil {
		if err := r.checkFolder(head, folder, publication, references); err != nil {
			return nil, err
		}
	}
	if branch.New, err = objects.commit(head, folder, publication); err != nil {
		return nil, err
	}
	tag.New = branch.New
	return &update{objects: objects.written, commands: []*packp.Command{branch, tag}}, nil
}

// DeleteTag deletes a tag if it still points to the commit.
func (r *Remote) DeleteTag(ctx context.Context, tag, commit string) error {
	return r.deleteTag(ctx, tag, func(_ context.Context, current string) (bool, error) { return current == commit, nil })
}

// Withdraw deletes a tag if the publication with this ID created it.
func (r *Remote) Withdraw(ctx context.Context, tag, id string) error {
	return r.deleteTag(ctx, tag, func(ctx context.Context, _ string) (bool, error) {
		_, err := r.published(ctx, Publication{Tag: tag, ID: id})
		if errors.Is(err, ErrTagTaken) {
			return false, nil
		}
		return err == nil, err
	})
}

// deleteTag deletes a tag if its commit matches.
func (r *Remote) deleteTag(ctx context.Context, tag string, matches func(ctx context.Context, commit string) (bool, error)) error {
	_, err := call(ctx, r, func(ctx context.Context) (any, error) {
		references, err := r.references(ctx)
		name := plumbing.NewTagReferenceName(tag)
		commit := CommitOf(references, name.String())
		if err != nil || commit == "" {
			return nil, err
		}
		if ok, err := matches(ctx, commit); err != nil || !ok {
			return nil, err
		}
		return nil, r.send(ctx, nil, &packp.Command{Name: name, Old: plumbing.NewHash(references[name.String()])})
	})
	return err
}

// IsRefused reports whether the server rejected the credentials or the push.
func IsRefused(err error) bool {
	var refused *refusedError
	return errors.Is(err, ErrCredentials) || errors.As(err, &refused)
}

// refusedError means that the server rejected a reference update.
type refusedError struct{ err error }

func (e *refusedError) Error() string { return "the git server refuses the push: " + e.err.Error() }

// send pushes objects and reference updates: atomically if the server supports that, and otherwise in order until the
// first rejection. go-git's own push would first walk all reachable objects, which gets slower with each revision.
func (r *Remote) send(ctx context.Context, objects []plumbing.Hash, commands ...*packp.Command) error {
	endpoint, err := transport.NewEndpoint(r.url)
	if err != nil {
		return err
	}
	protocol, err := client.NewClient(endpoint)
	if err != nil {
		return err
	}
	session, err := protocol.NewReceivePackSession(endpoint, r.auth)
	if err != nil {
		return r.explain(err)
	}
	defer func() { _ = session.Close() }()
	advertised, err := session.AdvertisedReferencesContext(ctx)
	if err != nil {
		return r.explain(err)
	}
	request, output := packp.NewReferenceUpdateRequestFromCapabilities(advertised.Capabilities), &messages{}
	request.Commands, request.Progress = commands, output
	for _, wanted := range []capability.Capability{capability.Atomic, capability.Sideband64k} {
		if advertised.Capabilities.Supports(wanted) {
			if err := request.Capabilities.Set(wanted); err != nil {
				return err
			}
		}
	}
	if !request.Capabilities.Supports(capability.Atomic) {
		request.Commands = commands[:1]
	}
	if slices.ContainsFunc(request.Commands, func(command *packp.Command) bool { return command.Action() != packp.Delete }) { // requires a pack, even an empty one
		reader, writer := io.Pipe()
		done := make(chan struct{})
		go func() {
			defer close(done)
			_, err := packfile.NewEncoder(writer, r.clone.Storer, false).Encode(objects, 0)
			_ = writer.CloseWithError(err)
		}()
		defer func() { // stop the encoder even if the server stops reading
			_ = reader.Close()
			<-done
		}()
		request.Packfile = reader
	}
	report, err := session.ReceivePack(ctx, request)
	switch {
	case report != nil && report.Error() != nil:
		return &refusedError{output.addTo(refusal(report))}
	case report == nil && err == nil && request.Capabilities.Supports(capability.ReportStatus):
		return fmt.Errorf("git repository %s does not report whether it has accepted the push", r.url)
	case err != nil || len(request.Commands) == len(commands):
		return output.addTo(r.explain(err))
	}
	return r.send(ctx, nil, commands[1:]...)
}

// refusal lists the status of each reference. In an atomic push, the first one need not be the cause.
func refusal(report *packp.ReportStatus) error {
	var reasons []string
	if report.UnpackStatus != "ok" {
		reasons = append(reasons, fmt.Sprintf("%.200q", report.UnpackStatus))
	}
	for _, status := range report.CommandStatuses[:min(len(report.CommandStatuses), 2)] { // a push has at most two commands
		if status.Error() != nil {
			reasons = append(reasons, fmt.Sprintf("%.200q: %.500q", status.ReferenceName.Short(), status.Status))
		}
	}
	return errors.New(strings.Join(reasons, ", "))
}
