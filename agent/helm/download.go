package helm

import (
	"context"
	"errors"

	"wheelwright.dev/wheelwright/internal/platform/chartrepo"
)

func (s *source) remote() *chartrepo.Client {
	return &chartrepo.Client{
		HTTP: s.client, Username: s.username, Password: s.password, PlainHTTP: s.options.plainHTTP, MaxChartSize: s.options.MaxChartSize,
	}
}

// fromRepository fetches a chart archive from a chart repository. The default version is the latest stable one.
func (s *source) fromRepository(ctx context.Context) ([]byte, error) {
	index, err := s.remote().Index(ctx, s.reference.Repository)
	if err != nil {
		return nil, permanentIfInvalid(err)
	}
	entry, err := s.workers.Find(ctx, s.component, index, s.reference.Chart, s.reference.Version)
	if err != nil {
		return nil, err
	}
	archive, err := s.remote().FromRepository(ctx, s.reference.Repository, entry)
	return archive, permanentIfInvalid(err)
}

// fromRegistry fetches a packed chart from an OCI registry.
func (s *source) fromRegistry(ctx context.Context) (archive []byte, manifests []string, err error) {
	archive, manifests, err = s.remote().FromRegistry(ctx, s.reference.Chart, s.reference.Version)
	return archive, manifests, permanentIfInvalid(err)
}

func permanentIfInvalid(err error) error {
	if errors.As(err, new(chartrepo.InvalidError)) {
		return permanentf("%w", err)
	}
	return err
}
