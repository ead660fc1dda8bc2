package io.serviceregistry.node.peer;

import io.serviceregistry.node.replication.PeerTransport.ForwardedCommand;
import io.serviceregistry.node.replication.PeerTransport.ForwardedOutcome;
import java.util.concurrent.CompletableFuture;

/** Submits writes that followers have forwarded to the leader's write path. Thread-safe and non-blocking. */
public interface ForwardedWriteHandler {
    /** Submits a command from another node. The returned future never completes exceptionally. */
    CompletableFuture<ForwardedOutcome> submitForwarded(ForwardedCommand command);
}
