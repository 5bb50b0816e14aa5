package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// Weekday is a three-letter English day name.
// +kubebuilder:validation:Enum=Mon;Tue;Wed;Thu;Fri;Sat;Sun
type Weekday string

// WeeklyHours are hours that repeat every week.
type WeeklyHours struct {
	// days on which they begin. Defaults to all.
	// +listType=set
	// +optional
	Days []Weekday `json:"days,omitempty"`
	// from and to are times of day, such as 09:00. If to is not later than from, it is on the next day.
	// +kubebuilder:validation:Pattern=`^([01][0-9]|2[0-3]):[0-5][0-9]$`
	From string `json:"from"`
	// +kubebuilder:validation:Pattern=`^([01][0-9]|2[0-3]):[0-5][0-9]$`
	To string `json:"to"`
	// timeZone that the times are in, such as Europe/Zurich.
	// +kubebuilder:default=UTC
	// +optional
	TimeZone string `json:"timeZone,omitempty"`
}

// ChangeWindowSpec sets when Spaces may change.
// +kubebuilder:validation:XValidation:rule="!has(self.hours) || !(has(self.from) || has(self.until))",message="set either hours, or from and until"
type ChangeWindowSpec struct {
	// reason is shown to users whose changes are blocked.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=1000
	Reason string `json:"reason"`
	// whereSpace selects the Spaces, in all namespaces, as in a ChangeWorkflow. Defaults to all of them.
	// +kubebuilder:validation:MaxLength=2000
	// +optional
	WhereSpace string `json:"whereSpace,omitempty"`
	// hours in which the Spaces may change. Without them, the Spaces may not change at all as long as the ChangeWindow exists.
	// +optional
	Hours *WeeklyHours `json:"hours,omitempty"`
	// from and until limit a freeze. By default it starts immediately, and lasts until the window is deleted.
	// +kubebuilder:validation:XValidation:rule="self > timestamp('1970-01-01T00:00:00Z')",message="from must be a time such as 2026-01-31T09:30:00Z"
	// +optional
	From *metav1.Time `json:"from,omitempty"`
	// +kubebuilder:validation:XValidation:rule="self > timestamp('1970-01-01T00:00:00Z')",message="until must be a time such as 2026-01-31T09:30:00Z"
	// +optional
	Until *metav1.Time `json:"until,omitempty"`
	// exceptions are ChangeOrders that can proceed anyway, such as a fix, as namespace/name.
	// +listType=set
	// +kubebuilder:validation:MaxItems=100
	// +kubebuilder:validation:items:MaxLength=120
	// +kubebuilder:validation:items:Pattern=`^[^/]+/[^/]+$`
	// +optional
	Exceptions []string `json:"exceptions,omitempty"`
}

// ChangeWindow limits when Spaces may change. One without hours stops all changes.
//
// +kubebuilder:object:root=true
// +kubebuilder:resource:scope=Cluster,categories=wheelwright
// +kubebuilder:printcolumn:name="Spaces",type=string,JSONPath=`.spec.whereSpace`
// +kubebuilder:printcolumn:name="Until",type=string,JSONPath=`.spec.until`
// +kubebuilder:printcolumn:name="Reason",type=string,JSONPath=`.spec.reason`
type ChangeWindow struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec ChangeWindowSpec `json:"spec"`
}

// ChangeWindowList is a list of ChangeWindows.
// +kubebuilder:object:root=true
type ChangeWindowList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []ChangeWindow `json:"items"`
}
