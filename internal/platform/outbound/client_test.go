package outbound_test

import (
	"encoding/pem"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/internal/platform/outbound"
)

func get(t *testing.T, options outbound.Options, address string) error {
	t.Helper()
	client, err := outbound.NewClient(options)
	if err != nil {
		return err
	}
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, address, nil)
	if err != nil {
		t.Fatal(err)
	}
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	_, err = io.Copy(io.Discard, response.Body)
	return err
}

func allowAll(string) bool { return true }

func TestClientRestrictions(t *testing.T) {
	plain := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusOK) }))
	defer plain.Close()
	target := plain.URL
	secure := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		if request.URL.Path == "/away" {
			http.Redirect(w, request, target, http.StatusFound)
		}
	}))
	defer secure.Close()
	host := plain.Listener.Addr().String()
	ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: secure.Certificate().Raw})
	for name, test := range map[string]struct {
		options outbound.Options
		address string
		want    string // in the error; empty means none
	}{
		"plain, allowed everywhere":       {outbound.Options{PlainHTTP: allowAll}, plain.URL, ""},
		"plain, allowed for the host":     {outbound.Options{PlainHTTP: func(requested string) bool { return requested == host }}, plain.URL, ""},
		"plain, allowed for another host": {outbound.Options{PlainHTTP: func(string) bool { return false }}, plain.URL, "plain http://"},
		"plain, never allowed":            {outbound.Options{}, plain.URL, "plain http://"},
		"a file":                          {outbound.Options{PlainHTTP: allowAll}, "file:///etc/passwd", `scheme "file"`},
		"unknown CA":                      {outbound.Options{}, secure.URL, "certificate"},
		"trusted CA":                      {outbound.Options{CA: ca}, secure.URL, ""},
		"invalid CA":                      {outbound.Options{CA: []byte("x")}, secure.URL, "no certificate"},
		"SkipVerify":                      {outbound.Options{SkipVerify: true}, secure.URL, ""},
		"a redirect out of TLS": {
			outbound.Options{SkipVerify: true, PlainHTTP: allowAll}, secure.URL + "/away", "from https://",
		},
		"metadata service":              {outbound.Options{PlainHTTP: allowAll}, "http://169.254.169.254/", "link-local"},
		"metadata service, IPv4-mapped": {outbound.Options{PlainHTTP: allowAll}, "http://[::ffff:a9fe:a9fe]/", "link-local"},
		"metadata service, IPv6":        {outbound.Options{PlainHTTP: allowAll}, "http://[fd00:ec2::254]/", "link-local"},
		"link-local IPv6":               {outbound.Options{PlainHTTP: allowAll}, "http://[fe80::1%25lo]/", "link-local"},
	} {
		t.Run(name, func(t *testing.T) {
			err := get(t, test.options, test.address)
			if (err != nil) != (test.want != "") || err != nil && !strings.Contains(err.Error(), test.want) {
				t.Errorf("got error %v, want %q", err, test.want)
			}
		})
	}
}

func TestReadAllLimit(t *testing.T) {
	if content, err := outbound.ReadAll(strings.NewReader("12345"), 5); err != nil || string(content) != "12345" {
		t.Errorf("got %q, %v", content, err)
	}
	if _, err := outbound.ReadAll(strings.NewReader("123456"), 5); !errors.Is(err, outbound.ErrTooLarge) {
		t.Errorf("got error %v, want %v", err, outbound.ErrTooLarge)
	}
}
