// Package git reads packages from git repositories, and publishes them there.
//
// remotes.go keeps a copy of each repository on disk, room.go, pack.go and answer.go bound the disk and the memory that this takes, call.go bounds what a
// server can hold up, read.go finds the files of a package in a copy, commit.go puts a package into a commit, guard.go keeps it from overwriting
// the work of others, and send.go brings it to the server. address.go, credentials.go and ssh.go connect to servers.
package git
