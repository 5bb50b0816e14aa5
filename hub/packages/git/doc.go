// Package git reads packages from git repositories, and publishes them there.
//
// Start at Remotes.Get in remotes.go, which keeps a local clone of each repository. read.go and snapshot.go read files
// from a clone. commit.go builds a commit, guard.go keeps it from overwriting unpublished changes, and push.go pushes
// it. call.go limits concurrency and time, and disk.go, pack.go and response.go limit disk and memory. address.go,
// credentials.go and ssh.go connect to servers.
package git
