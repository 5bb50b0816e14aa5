// Package dashboard serves the web UI for a fleet, with the permissions of the viewing user. Start at newHandler in server.go, which
// lists the routes. Local and Team authenticate requests.
package dashboard
