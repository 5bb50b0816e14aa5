// Package outbound sends HTTP requests to user-supplied URLs, such as those in a Component or a chart. NewClient restricts destinations
// and redirects, and ReadAll limits the response size.
package outbound
