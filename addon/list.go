package addon

import (
	"context"
	"encoding/json"
	"fmt"
	"io"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	toolscache "k8s.io/client-go/tools/cache"
	"k8s.io/klog/v2"
	workv1 "open-cluster-management.io/api/work/v1"
)

// worksPerPage is small, because the API server decodes all other works of these clusters to fill a page.
const worksPerPage = 10

// agentWorks lists and watches the agents' works. It lists them in one request, which the API server answers from its cache. Pages come
// from etcd and cost as much as all works of the hub, so they are the fallback for a server that is too busy to finish that request.
func agentWorks(works rest.Interface, transform toolscache.TransformFunc) *toolscache.ListWatch {
	source := toolscache.NewFilteredListWatchFromClient(works, "manifestworks", metav1.NamespaceAll, selectAddon)
	return &toolscache.ListWatch{
		WatchFuncWithContext: source.WatchFuncWithContext,
		ListWithContextFunc: func(ctx context.Context, options metav1.ListOptions) (runtime.Object, error) {
			selectAddon(&options)
			if options.Continue == "" {
				acceptsPages := options.Limit > 0
				options.Limit = 0
				list, err := listWorks(ctx, works, options, transform)
				if err == nil || !acceptsPages {
					return list, err
				}
				klog.FromContext(ctx).Error(err, "listing the agents' works in pages instead")
			}
			options.ResourceVersion, options.ResourceVersionMatch, options.Limit = "", "", worksPerPage
			return listWorks(ctx, works, options, transform)
		},
	}
}

// listWorks transforms each work as it arrives, so that the manifests of all clusters are never in memory at once.
func listWorks(ctx context.Context, works rest.Interface, options metav1.ListOptions, transform toolscache.TransformFunc) (runtime.Object, error) {
	body, err := works.Get().Resource("manifestworks").VersionedParams(&options, metav1.ParameterCodec).
		SetHeader("Accept", runtime.ContentTypeJSON).Stream(ctx)
	if err != nil {
		return nil, err
	}
	defer body.Close()
	list, err := decodeWorks(body, transform)
	if err != nil {
		return nil, fmt.Errorf("reading the list of the agents' works: %w", err)
	}
	return list, nil
}

func decodeWorks(body io.Reader, transform toolscache.TransformFunc) (*workv1.ManifestWorkList, error) {
	decoder, list := json.NewDecoder(body), &workv1.ManifestWorkList{}
	item := func() error {
		var work workv1.ManifestWork
		if err := decoder.Decode(&work); err != nil {
			return err
		}
		_, err := transform(&work)
		list.Items = append(list.Items, work)
		return err
	}
	err := eachElement(decoder, '{', func() error {
		switch key, err := decoder.Token(); {
		case err != nil:
			return err
		case key == "items":
			return eachElement(decoder, '[', item)
		case key == "metadata":
			return decoder.Decode(&list.ListMeta)
		}
		return decoder.Decode(&json.RawMessage{})
	})
	return list, err
}

// eachElement calls decode for each element of the next JSON object or array. It fails if the end is missing.
func eachElement(decoder *json.Decoder, opening json.Delim, decode func() error) error {
	token, err := decoder.Token()
	if err != nil {
		return err
	}
	if token != opening {
		return fmt.Errorf("expected %v, found %v", opening, token)
	}
	for decoder.More() {
		if err := decode(); err != nil {
			return err
		}
	}
	_, err = decoder.Token()
	return err
}
