package registry

import (
	"runtime"
	"strings"
)

// panicReason names the function in which the calling goroutine has panicked, or returns an empty string if it is not
// running the deferred calls of a panic. Unlike recover, it leaves the panic alone, and works at any depth.
func panicReason() string {
	var callers [64]uintptr
	frames := runtime.CallersFrames(callers[:runtime.Callers(0, callers[:])])
	for panicking, more := false, true; more; {
		var frame runtime.Frame
		frame, more = frames.Next()
		if panicking && !strings.HasPrefix(frame.Function, "runtime.") && !strings.HasPrefix(frame.Function, "internal/") {
			return "panic in " + frame.Function
		}
		panicking = panicking || frame.Function == "runtime.gopanic"
	}
	return ""
}
