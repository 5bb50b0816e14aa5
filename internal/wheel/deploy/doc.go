// Package deploy publishes a folder or a chart as a package and delivers it through a Space. It is an ordinary client of the hub, so
// permissions, approval policies, ChangeOrders and ChangeWindows apply to it.
//
// Start at Deployment.Run. Source reads the input, and Renderer renders it without a cluster.
package deploy
