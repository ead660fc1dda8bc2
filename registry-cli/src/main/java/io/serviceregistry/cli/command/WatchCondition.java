package io.serviceregistry.cli.command;

import io.serviceregistry.cli.time.Clock;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.WatchState;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/**
 * Produces the messages that report a watch's disconnects and reconnects. Each failure reason is reported once per outage, because without
 * a quorum a watch may switch between reachable nodes for hours.
 */
final class WatchCondition {
    /** Time without failures after which an outage counts as over. During an outage a watch switches nodes about every ten seconds. */
    static final Duration OVER_AFTER = Duration.ofMinutes(1);

    private final Clock clock;
    private final Set<ErrorReason> told = EnumSet.noneOf(ErrorReason.class);
    private long troubledNanos;
    private boolean hasFollowed;
    private boolean isAway; // a disconnect was printed, but no reconnect yet

    WatchCondition(Clock clock) {
        this.clock = clock;
    }

    /** Returns the message to print for a new watch state, or empty if there is nothing new to report. */
    Optional<String> line(WatchState current) {
        if (current instanceof WatchState.Following following) {
            boolean isBack = isAway;
            hasFollowed = true;
            isAway = false;
            return isBack ? Optional.of("watch resumed on " + following.node()) : Optional.empty();
        }
        return current instanceof WatchState.Connecting connecting && hasFollowed
                ? Optional.ofNullable(connecting.cause()).flatMap(this::trouble)
                : Optional.empty();
    }

    private Optional<String> trouble(RegistryException cause) {
        long now = clock.monotonicNanos();
        if (now - troubledNanos >= OVER_AFTER.toNanos()) {
            told.clear();
        }
        troubledNanos = now;
        if (!told.add(cause.reason())) {
            return Optional.empty();
        }
        isAway = true;
        return Optional.of(cause.getMessage() + "; trying another node");
    }
}
