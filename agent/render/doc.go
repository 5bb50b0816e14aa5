// Package render turns a Component and its definition into the desired objects. It does not access the cluster itself. Start at Render.
package render
