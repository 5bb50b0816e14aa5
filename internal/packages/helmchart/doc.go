// Package helmchart reads, completes and renders Helm charts in memory, without downloading anything. Helm unpacks nested archives
// without an overall limit, so servers use this package in a worker process. Start with Resolver.Complete and Template.Render.
package helmchart
