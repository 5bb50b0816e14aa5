// Package peerimport converts Flux, Argo CD and Rancher Fleet configuration into Spaces. Start at Convert.
//
// A reader for each tool turns its objects into origins and deliveries (model.go), and one writer turns those into Spaces (spaces.go). The
// readers decode into structs that record which fields were used (field.go), so every other field is reported. Nothing is downloaded.
package peerimport
