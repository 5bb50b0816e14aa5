package changes

import (
	"cmp"
	"context"
	_ "embed" // for the page
	"fmt"
	"html/template"
	"io"
	"slices"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/packages/fieldlist"
	"wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// Report is the complete log of an order. It outlives the order.
type Report struct {
	Name string `json:"name"`
	// Order is nil if it was deleted.
	Order   *v1alpha1.ChangeOrder       `json:"order,omitempty"`
	Records []v1alpha1.ChangeRecordSpec `json:"records"`
}

// Report reads the log of an order, oldest entry first. If the name was reused, it covers the newest order.
func (h Hub) Report(ctx context.Context, name string) (*Report, error) {
	records := &v1alpha1.ChangeRecordList{}
	if err := fieldlist.List(ctx, h.Client, records, client.MatchingFields{"spec.order": name}, client.InNamespace(h.Namespace)); err != nil {
		return nil, fmt.Errorf("reading the log of ChangeOrder %s: %w", name, err)
	}
	if len(records.Items) == 0 {
		_, err := h.Order(ctx, name)
		return nil, cmp.Or(err, fmt.Errorf("nothing has happened to ChangeOrder %s yet", name))
	}
	slices.SortFunc(records.Items, func(a, b v1alpha1.ChangeRecord) int { return a.Spec.Time.Compare(b.Spec.Time.Time) })
	report, uid := &Report{Name: name}, records.Items[len(records.Items)-1].Spec.OrderUID
	for _, record := range records.Items {
		if record.Spec.OrderUID == uid {
			report.Records = append(report.Records, record.Spec)
		}
	}
	if order, err := h.Order(ctx, name); err == nil && string(order.UID) == uid {
		order.ManagedFields = nil
		report.Order = order
	}
	return report, nil
}

//go:embed report.html
var page string

// WriteHTML writes the report as a self-contained page.
func (r *Report) WriteHTML(out io.Writer) error {
	parsed, err := template.New("report").Funcs(template.FuncMap{
		"time": func(at time.Time) string { return at.UTC().Format("2006-01-02 15:04:05") },
	}).Parse(page)
	if err != nil {
		return err
	}
	return parsed.Execute(out, r)
}
