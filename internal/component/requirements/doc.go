// Package requirements determines the capabilities that a Component requires of an agent. Of is the entry point.
package requirements
