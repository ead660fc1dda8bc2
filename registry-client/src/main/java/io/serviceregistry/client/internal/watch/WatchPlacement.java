package io.serviceregistry.client.internal.watch;

import io.serviceregistry.client.internal.call.NodeSelector;
import io.serviceregistry.client.internal.call.NodeSelector.Preference;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Decides when one watch stream moves to the client's preferred node, to share its connection. Confined to the scheduler's thread. */
final class WatchPlacement {
    /** Time after which a watch returns to a preferred node that it had to leave, for example because of its limit of watches. */
    private static final long RETURN_AFTER_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final NodeSelector nodes;
    private final String node;
    private final long openedNanos;
    private final @Nullable Preference atStart;
    private @Nullable Preference atLastCheck;

    WatchPlacement(NodeSelector nodes, String node, long nowNanos) {
        this.nodes = nodes;
        this.node = node;
        this.openedNanos = nowNanos;
        this.atStart = nodes.preference().orElse(null);
    }

    /** Returns true if the stream still waits for a connection or a hung node, while another node has started to serve the client. */
    boolean shouldStopConnecting() {
        return (!nodes.isConnected(node) || nodes.hasFailed(node))
                && findOtherPreferred()
                        .filter(other -> !other.equals(atStart) && nodes.isConnected(other.node()))
                        .isPresent();
    }

    /** Returns true if an established stream should move. The other node must have been preferred since the previous call. */
    boolean shouldMove(long nowNanos) {
        Preference before = atLastCheck;
        atLastCheck = findOtherPreferred().orElse(null);
        return before != null
                && before.equals(atLastCheck)
                && (!before.equals(atStart) || nowNanos - openedNanos >= RETURN_AFTER_NANOS);
    }

    private Optional<Preference> findOtherPreferred() {
        return nodes.preference().filter(preferred -> !preferred.node().equals(node));
    }
}
