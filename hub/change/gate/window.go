package gate

import (
	"fmt"
	"slices"
	"time"
	_ "time/tzdata" // neither the image nor Windows has a time zone database

	"wheelwright.dev/wheelwright/hub/change/where"
	"wheelwright.dev/wheelwright/hub/rollout"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// Closed describes the window that keeps a Space from changing.
type Closed struct {
	Window string
	Reason string
	// Opens is when the window opens, or zero if it is closed indefinitely.
	Opens time.Time
}

func (c *Closed) String() string {
	until := "until it is deleted"
	if !c.Opens.IsZero() {
		until = "until " + c.Opens.UTC().Format(time.RFC3339)
	}
	return fmt.Sprintf("ChangeWindow %s is closed %s: %s", c.Window, until, c.Reason)
}

// CheckWindows returns the window that blocks a Space now, or nil, and when any window next opens or closes, or zero.
// order is the namespace/name of the order that makes the change, if any.
func CheckWindows(windows []*changev1alpha1.ChangeWindow, space where.Space, order string, now time.Time) (closed *Closed, next time.Time) {
	for _, window := range windows {
		if slices.Contains(window.Spec.Exceptions, order) || !appliesTo(window, space) {
			continue
		}
		open, transition := isOpen(window.Spec, now)
		next = rollout.Earlier(next, transition)
		if !open && (closed == nil || transition.IsZero() || !closed.Opens.IsZero() && closed.Opens.Before(transition)) {
			closed = &Closed{window.Name, closedReason(window.Spec), transition}
		}
	}
	return closed, next
}

// appliesTo reports whether a window selects a Space. An invalid selector fails closed, and selects all Spaces.
func appliesTo(window *changev1alpha1.ChangeWindow, space where.Space) bool {
	if window.Spec.WhereSpace == "" {
		return true
	}
	selector, err := where.Parse(window.Spec.WhereSpace)
	return err != nil || selector.Matches(space)
}

// closedReason returns a window's reason, plus any invalid settings that close it for more Spaces or longer than
// intended.
func closedReason(spec changev1alpha1.ChangeWindowSpec) string {
	reason := spec.Reason
	if _, err := where.Parse(spec.WhereSpace); err != nil && spec.WhereSpace != "" {
		reason += fmt.Sprintf("; it applies to all Spaces until its whereSpace is corrected: %v", err)
	}
	if spec.Hours != nil {
		if _, err := time.LoadLocation(spec.Hours.TimeZone); err != nil {
			reason += fmt.Sprintf("; it never opens until its timeZone is corrected: %v", err)
		}
	}
	return reason
}

// isOpen reports whether a window is open, and when that changes, or zero if never.
func isOpen(spec changev1alpha1.ChangeWindowSpec, now time.Time) (open bool, transition time.Time) {
	if spec.Hours != nil {
		return inHours(*spec.Hours, now)
	}
	if spec.From != nil && now.Before(spec.From.Time) {
		return true, spec.From.Time
	}
	if spec.Until == nil {
		return false, time.Time{}
	}
	if now.Before(spec.Until.Time) {
		return false, spec.Until.Time
	}
	return true, time.Time{}
}

// inHours is isOpen for weekly hours. It scans from yesterday through the next week. An unknown time zone fails closed.
func inHours(hours changev1alpha1.WeeklyHours, now time.Time) (open bool, transition time.Time) {
	zone, err := time.LoadLocation(hours.TimeZone)
	from, fromErr := time.Parse("15:04", hours.From)
	to, toErr := time.Parse("15:04", hours.To)
	if err != nil || fromErr != nil || toErr != nil {
		return false, time.Time{}
	}
	local := now.In(zone)
	for days := -1; days <= 7; days++ {
		day := time.Date(local.Year(), local.Month(), local.Day()+days, 0, 0, 0, 0, zone)
		if len(hours.Days) > 0 && !slices.Contains(hours.Days, changev1alpha1.Weekday(day.Weekday().String()[:3])) {
			continue
		}
		begins := time.Date(day.Year(), day.Month(), day.Day(), from.Hour(), from.Minute(), 0, 0, zone)
		ends := time.Date(day.Year(), day.Month(), day.Day(), to.Hour(), to.Minute(), 0, 0, zone)
		if !to.After(from) {
			ends = time.Date(day.Year(), day.Month(), day.Day()+1, to.Hour(), to.Minute(), 0, 0, zone)
		}
		switch {
		case now.Before(begins):
			return false, begins
		case now.Before(ends):
			return true, ends
		}
	}
	return false, time.Time{}
}
