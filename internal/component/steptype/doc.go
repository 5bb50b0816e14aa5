// Package steptype finds the custom workflow steps that a definition uses, without evaluating it. Start with Used. CheckImports
// validates the packages that a step imports.
package steptype
