// Package githost calls the REST APIs of GitHub, GitLab and Gitea to set commit statuses and to get GitHub App tokens. Start at Locate,
// Clients.For and Client.SetStatus. App.Transport authenticates git requests as a GitHub App.
package githost
