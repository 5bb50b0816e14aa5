// Package properties resolves property values that come from ConfigMaps, Secrets and other Components on the cluster. Start at
// Resolver.Resolve. Users maps these sources back to their Components.
package properties
