package assessment

import "strings"

// reasonNotObserved is the reason that kstatus uses for a status of another generation.
const reasonNotObserved = "LatestGenerationNotObserved"

// maxMessageBytes bounds a message. Controllers put stack traces into conditions, and messages end up in a Component's status.
const maxMessageBytes = 1024

func healthy(message string) Result { return Result{State: Healthy, Message: message} }

func progressing(reason, message string) Result {
	return Result{State: Progressing, Reason: reason, Message: message}
}

func failed(reason, message string) Result {
	return Result{State: Failed, Reason: reason, Message: message}
}

// worse returns the result with the worse state, or first on a tie. The zero Result is better than all others.
func worse(first, second Result) Result {
	if first.State == "" || first.State == Healthy && second.State != "" || first.State == Progressing && second.State == Failed {
		return second
	}
	return first
}

// withDetail appends a detail to a message, if there is one.
func withDetail(message, detail string) string {
	if detail == "" {
		return message
	}
	return message + ": " + detail
}

// tidy turns a message into one bounded line without a final period.
func tidy(message string) string {
	if len(message) > maxMessageBytes {
		message = strings.ToValidUTF8(message[:maxMessageBytes], "") + " [truncated]"
	}
	if strings.IndexByte(message, '\n') >= 0 {
		message = strings.Join(strings.Fields(message), " ")
	}
	return strings.TrimRight(message, ". ")
}
