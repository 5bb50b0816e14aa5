package gitsource

import "testing"

func TestLocation(t *testing.T) {
	for want, addresses := range map[string][]string{
		"github.com/acme/shop": {
			"https://github.com/acme/shop", "https://GitHub.com/Acme/Shop.git/", "git@github.com:acme/shop.git", "github.com:/acme/shop",
			"ssh://git@github.com/acme/shop.git", "ssh://git@ssh.github.com:443/acme/shop.git", "git://github.com/acme/shop",
			"https://x-access-token:pass@github.com/acme/shop", "https://user:p%a/s@s@github.com/acme/shop", "https://github.com/acme/shop.git?token=pass",
		},
		"github.com/acme/shop2":                 {"https://github.com/acme/shop2.git"},
		"git.example.com/group/team/shop":       {"https://git.example.com:8443/group/team/shop.git", "ssh://git@git.example.com:2222/group/team/shop"},
		"git.example.com/acme/shop":             {"https://git.example.com/scm/acme/shop.git", "ssh://git@git.example.com:7999/acme/shop.git"},
		"git.example.com/scm/shop":              {"https://git.example.com/scm/shop.git"},
		"dev.azure.com/acme/web shop/_git/shop": {"https://acme@dev.azure.com/acme/web%20shop/_git/shop", "git@ssh.dev.azure.com:v3/acme/web%20shop/shop"},
	} {
		for _, address := range addresses {
			if got := Location(address); got != want {
				t.Errorf("%s is at %s, want %s", address, got, want)
			}
		}
	}
}
