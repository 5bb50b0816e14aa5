// Package deliveries encodes and decodes an Application's status.deliveries, the summary of its ManifestWorks. Only administrators may
// read the works themselves, because all teams share the cluster namespaces. Summarize builds the summary, and Of reads it.
package deliveries
