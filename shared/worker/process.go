package worker

import (
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strconv"
	"sync"
	"time"
)

// Environment variables of a worker. It inherits no others, because it evaluates untrusted input.
const (
	roleVariable   = "WHEELWRIGHT_WORKER"
	memoryVariable = "WHEELWRIGHT_WORKER_MEMORY"
	callsVariable  = "WHEELWRIGHT_WORKER_CALLS"
)

// envelope is the wire format of a response.
type envelope[Response any] struct {
	Answer Response
	// Retire is set when the worker has reached its quota and must be replaced.
	Retire bool
}

// callResult is the result of one round trip to a worker.
type callResult[Response any] struct {
	response Response
	retire   bool
	took     time.Duration
	err      error
}

// process is a worker. One call uses it at a time.
type process[Request, Response any] struct {
	command  *exec.Cmd
	encoder  *gob.Encoder
	decoder  *gob.Decoder
	stdin    io.Closer
	stderr   *prefixBuffer
	expiry   *time.Timer
	killOnce sync.Once
	waitErr  error
	// release returns its memory to the budget. It is nil until the worker is ready.
	release func()
}

// startTimeout limits the wait for a new worker to become ready.
const startTimeout = time.Minute

// start starts a worker. Errors wrap ErrNoWorker.
func start[Request, Response any](options Options) (_ *process[Request, Response], failure error) {
	defer func() {
		if failure != nil {
			failure = fmt.Errorf("%w: %w", ErrNoWorker, failure)
		}
	}()
	binary, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("finding the program: %w", err)
	}
	command := exec.Command(binary)
	command.Env = []string{
		roleVariable + "=" + options.Kind, memoryVariable + "=" + strconv.FormatUint(options.Memory, 10),
		callsVariable + "=" + strconv.Itoa(options.MaxCalls), "GOTRACEBACK=none",
	}
	worker := &process[Request, Response]{command: command, stderr: &prefixBuffer{}}
	command.Stderr = worker.stderr
	in, err := command.StdinPipe()
	if err != nil {
		return nil, err
	}
	out, err := command.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := command.Start(); err != nil {
		return nil, err
	}
	worker.encoder, worker.decoder, worker.stdin = gob.NewEncoder(in), gob.NewDecoder(out), in
	// Wait for readiness, so that startup does not count against the first call.
	handshake := make(chan error, 1)
	go func() {
		var ready envelope[Response]
		handshake <- worker.decoder.Decode(&ready)
	}()
	select {
	case err = <-handshake:
	case <-time.After(startTimeout):
		err = fmt.Errorf("it was not ready within %v", startTimeout)
	}
	if err != nil {
		worker.kill()
		return nil, fmt.Errorf("%w (%s)", err, worker.stderr)
	}
	return worker, nil
}

// exchange sends request and waits for the response.
func (p *process[Request, Response]) exchange(request Request) callResult[Response] {
	startTime := time.Now()
	var reply envelope[Response]
	err := p.encoder.Encode(&request)
	if err == nil {
		err = p.decoder.Decode(&reply)
	}
	return callResult[Response]{response: reply.Answer, retire: reply.Retire, took: time.Since(startTime), err: err}
}

// kill terminates and reaps the process. It is idempotent.
func (p *process[Request, Response]) kill() {
	p.killOnce.Do(func() {
		_ = p.stdin.Close()          // the process is about to be killed
		_ = p.command.Process.Kill() // fails if it has already exited
		p.waitErr = p.command.Wait()
		if p.release != nil {
			p.release()
		}
	})
}

// cause explains why a worker exited or sent an invalid response. It must be called after kill.
func (p *process[Request, Response]) cause(err error, options Options) error {
	exit := (*exec.ExitError)(nil)
	if !errors.As(p.waitErr, &exit) {
		return fmt.Errorf("calling a worker process: %w", err)
	}
	return causeOf(exit, p.stderr.String(), options)
}

// vanished reports whether a reused worker failed without exceeding a known limit. It may have been killed externally,
// even while idle.
func (p *process[Request, Response]) vanished(err error, options Options) bool {
	if err == nil || p.expiry == nil {
		return false
	}
	p.kill()
	exceeded := (*Exceeded)(nil)
	return errors.As(p.cause(err, options), &exceeded) && (exceeded.Limit == LimitNone || exceeded.Limit == LimitMachine)
}

// prefixBuffer retains the first maxPrefix bytes written to it.
type prefixBuffer struct {
	mutex sync.Mutex
	buf   []byte
}

// maxPrefix is enough for the first lines of a Go crash report.
const maxPrefix = 1024

func (b *prefixBuffer) Write(data []byte) (int, error) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	b.buf = append(b.buf, data[:min(len(data), maxPrefix-len(b.buf))]...)
	return len(data), nil
}

func (b *prefixBuffer) String() string {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	return string(b.buf)
}
