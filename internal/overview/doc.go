// Package overview derives what runs where from Spaces, Applications and ChangeOrders, for wheel list and the dashboard. It is pure and
// needs no ManifestWorks or packages, so its results are the same for every user who may read a namespace. Start with Deployments.
// OnCluster narrows the rows to one cluster.
package overview
