package helm

import (
	"fmt"
	"strings"
	"sync"
)

// journal tracks what Helm is waiting for. Helm logs this, but omits it from timeout errors.
type journal struct {
	mutex sync.Mutex
	last  string
}

// waitingForDeletion is generic, because Helm does not log the objects' names.
const waitingForDeletion = "waiting for objects to be deleted"

// log implements action.DebugLog.
func (j *journal) log(format string, args ...any) {
	line := fmt.Sprintf(format, args...)
	switch {
	case strings.HasPrefix(format, "creating "), strings.HasPrefix(format, "checking "):
		j.write("")
	case strings.HasSuffix(format, "resources to be deleted with timeout of %v"):
		j.write(waitingForDeletion)
	case strings.HasPrefix(format, "Watching for changes to"): // logged only for hooks
		if words := strings.Fields(line); len(words) > 5 {
			j.write(fmt.Sprintf("waiting for hook %s %s", words[4], words[5]))
		}
	case strings.Contains(format, "%s/%s") && !strings.Contains(format, " is ready"):
		j.write("waiting: " + strings.TrimSuffix(line, "."))
	}
}

func (j *journal) write(last string) {
	j.mutex.Lock()
	defer j.mutex.Unlock()
	j.last = last
}

func (j *journal) read() string {
	j.mutex.Lock()
	defer j.mutex.Unlock()
	return j.last
}

// explain appends the last wait to a timeout error.
func (j *journal) explain(err error) error {
	last := j.read()
	if last == "" {
		return err
	}
	for _, timeout := range []string{"timed out", "deadline exceeded", "would exceed context deadline"} {
		if strings.Contains(err.Error(), timeout) {
			return fmt.Errorf("%w, %s", err, last)
		}
	}
	return err
}
