// Package loopback picks ports on 127.0.0.1 for the programs of a fleet to listen on. Start with FreePorts.
package loopback

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"syscall"
)

// Ports are picked below the ephemeral range, or an outgoing connection could occupy the port of a server that a test
// has temporarily stopped.
const (
	firstPort = 20000
	lastPort  = 32000
	tries     = 200
)

// FreePorts returns n distinct unused ports. Another program may take one before the caller binds it, so the caller
// must be able to retry; see Taken.
func FreePorts(n int) ([]int, error) {
	var held []net.Listener
	defer func() {
		for _, listener := range held {
			listener.Close()
		}
	}()
	picked := make([]int, n)
	for i := range picked {
		listener, err := listenAnywhere()
		if err != nil {
			return nil, err
		}
		held = append(held, listener)
		picked[i] = listener.Addr().(*net.TCPAddr).Port
	}
	return picked, nil
}

// CheckFree returns an error with a remedy if the port is in use.
func CheckFree(port int) error {
	listener, err := listen(port)
	if errors.Is(err, syscall.EADDRINUSE) {
		return fmt.Errorf("port %d is already taken: end the program that listens there (`ss -ltnp sport = :%d` names it) or choose another port: %w", port, port, err)
	}
	if err != nil {
		return fmt.Errorf("listen on port %d: %w", port, err)
	}
	return listener.Close()
}

// Taken returns the text that a program logs when its port is in use.
func Taken() string { return syscall.EADDRINUSE.Error() }

func listenAnywhere() (net.Listener, error) {
	var last error
	for range tries {
		listener, err := listen(firstPort + rand.IntN(lastPort-firstPort))
		if err == nil {
			return listener, nil
		}
		last = err
	}
	return nil, fmt.Errorf("find a free port from %d to %d: %d tries failed, the last with: %w", firstPort, lastPort, tries, last)
}

func listen(port int) (net.Listener, error) {
	return net.Listen("tcp4", fmt.Sprintf("127.0.0.1:%d", port))
}
