// Package offline renders, vets, tests and documents a folder of definitions without a cluster. Start at Workbench and its methods
// Render, Vet, Test and ParametersOf.
package offline
