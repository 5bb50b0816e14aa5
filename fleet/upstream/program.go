package upstream

import (
	"context"
	"fmt"
	"path/filepath"
	"time"

	"wheelwright.dev/wheelwright/fleet/loopback"
	"wheelwright.dev/wheelwright/fleet/process"
)

const restartDelay = time.Second

// program is a process that is restarted until stopped. OCM's agents exit when their credentials change and expect a
// restart.
type program struct {
	cancel context.CancelFunc
	done   chan struct{}
}

func keepRunning(spec process.Spec) *program {
	ctx, cancel := context.WithCancel(context.Background())
	p := &program{cancel: cancel, done: make(chan struct{})}
	go func() {
		defer close(p.done)
		for ctx.Err() == nil {
			if running, err := process.Start(ctx, spec); err == nil {
				<-running.Done()
			}
			select {
			case <-ctx.Done():
			case <-time.After(restartDelay):
			}
		}
	}()
	return p
}

// stop kills the process and waits for it to exit.
func (p *program) stop() {
	p.cancel()
	<-p.done
}

// start runs an OCM binary under a unique name, replacing any program with that name.
func (f *Fleet) start(name, binary string, args ...string) error {
	ports, err := loopback.FreePorts(1)
	if err != nil {
		return err
	}
	common := []string{"--disable-leader-election", fmt.Sprintf("--listen=127.0.0.1:%d", ports[0])}
	f.run(name, binary, append(args, common...)...)
	return nil
}

func (f *Fleet) run(name, binary string, args ...string) {
	f.stop(name)
	f.mu.Lock()
	defer f.mu.Unlock()
	f.programs[name] = keepRunning(process.Spec{
		Name: name, Path: filepath.Join(f.options.Programs, binary), Args: args, LogFile: filepath.Join(f.options.Dir, name+".log"),
	})
}

// stop stops the named program, if any.
func (f *Fleet) stop(name string) {
	f.mu.Lock()
	running := f.programs[name]
	delete(f.programs, name)
	f.mu.Unlock()
	if running != nil {
		running.stop()
	}
}
