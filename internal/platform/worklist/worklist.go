// Package worklist lists ManifestWorks for an informer without holding all of their manifests in memory. See
// Source.ListWatch.
package worklist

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

// Source is a selection of ManifestWorks.
type Source struct {
	// Pages lists and watches the selection.
	Pages toolscache.ListerWatcherWithContext
	// Client and Selector stream the same selection in one request. Without a Client, it is always listed in pages.
	Client   rest.Interface
	Selector string
	PageSize int64
	// Transform reduces each work in place as it arrives.
	Transform toolscache.TransformFunc
}

// ListWatch lists the works in one request, which the API server answers from its cache. Pages come from etcd and cost as much as all
// works of the hub, so they are the fallback for a server that is too busy to finish that request.
func (s Source) ListWatch() *toolscache.ListWatch {
	return &toolscache.ListWatch{WatchFuncWithContext: s.Pages.WatchWithContext, ListWithContextFunc: s.list}
}

func (s Source) list(ctx context.Context, options metav1.ListOptions) (runtime.Object, error) {
	// Request the latest version: with several API servers, any other can be too old. Version 0 would also disable the
	// limit.
	options.ResourceVersion, options.ResourceVersionMatch = "", ""
	acceptsPages := options.Limit > 0 // any other caller would take the first page for the whole list
	if options.Continue == "" && s.Client != nil {
		list, err := s.stream(ctx)
		if err == nil || !acceptsPages {
			return list, err
		}
		klog.FromContext(ctx).Error(err, "Listing ManifestWorks in pages instead", "selector", s.Selector)
	}
	if acceptsPages {
		options.Limit = s.PageSize
	}
	page, err := s.Pages.ListWithContext(ctx, options)
	list, isWorks := page.(*workv1.ManifestWorkList)
	for i := 0; err == nil && isWorks && i < len(list.Items); i++ {
		_, err = s.Transform(&list.Items[i])
	}
	return page, err
}

func (s Source) stream(ctx context.Context) (runtime.Object, error) {
	body, err := s.Client.Get().Resource("manifestworks").Param("labelSelector", s.Selector).
		SetHeader("Accept", runtime.ContentTypeJSON).Stream(ctx)
	if err != nil {
		return nil, err
	}
	defer body.Close()
	list, err := decodeWorks(body, s.Transform)
	if err != nil {
		return nil, fmt.Errorf("reading the list of ManifestWorks: %w", err)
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
