package io.serviceregistry.node.watch;

/** The controls of an open watch, for the protocol server that sends its messages. Thread-safe and non-blocking. */
public interface WatchHandle {
    /** Schedules the sending of pending messages. Must be called when the watcher becomes ready again. */
    void wake();

    /** Cancels the watch because the watcher has disconnected. Nothing more is sent. */
    void cancel();

    /** Closes the watch, and sends the error to the watcher. */
    void end(RuntimeException cause);
}
