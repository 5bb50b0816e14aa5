// Package chartrepo downloads Helm charts from HTTP repositories and OCI registries, with size limits. Unlike Helm's downloader it
// writes no files, so downloads can run concurrently. Start with Client.FromRepository and Client.FromRegistry.
package chartrepo
