// Package definition models a definition for the hub and the agent: a named set of CUE files on an API line, identified by a content
// hash. It can come from an API object, a snapshot in a Component or a directory. Start with Definition and ParseReference.
package definition
