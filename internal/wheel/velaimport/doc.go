// Package velaimport converts KubeVela v1 Applications. It follows their workflow to find which components each cluster gets, and
// expresses the result as a placement and overrides. Start at Convert.
package velaimport
