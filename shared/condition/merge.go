package condition

// MergeWarnings is a condition of a PackageRevision, and its reason. It is present if an upgrade left out an upstream change or a local edit
// without a conflict.
const MergeWarnings = "MergeWarnings"
