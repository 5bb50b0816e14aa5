package worker

import (
	"os"
	"runtime/metrics"
	"time"
)

const memoryPollInterval = 20 * time.Millisecond

// exitAbove exits the process once it uses more than memory bytes.
func exitAbove(memory uint64) {
	for inUse() <= memory {
		time.Sleep(memoryPollInterval)
	}
	os.Exit(exitMemory)
}

// inUse returns the bytes that the runtime has obtained from the OS and not released.
func inUse() uint64 {
	samples := []metrics.Sample{{Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"}}
	metrics.Read(samples)
	total, released := samples[0].Value.Uint64(), samples[1].Value.Uint64()
	return total - min(released, total)
}

// liveHeap returns the bytes that survived the last garbage collection.
func liveHeap() uint64 {
	samples := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(samples)
	return samples[0].Value.Uint64()
}
