package io.serviceregistry.cli.command.common;

import io.serviceregistry.cli.time.CliClock;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.InstanceWatch;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.WatchState;
import io.serviceregistry.internal.ServiceName;
import java.time.Duration;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/**
 * Produces the messages that report a watch's disconnects and reconnects. Each failure reason is reported once per outage, because without
 * a quorum a watch may switch between reachable nodes for hours.
 */
public final class WatchStatusMessages {
    /** Time without failures after which an outage counts as over. During an outage a watch switches nodes about every ten seconds. */
    static final Duration RESET_AFTER = Duration.ofMinutes(1);

    /** A node that the client does not trust counts as unreachable, but needs another remedy than a lost connection. */
    private record FailureKind(ErrorReason reason, boolean untrustedNode) {
        static FailureKind of(RegistryException failure) {
            return new FailureKind(
                    failure.reason(),
                    Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                            .anyMatch(SSLException.class::isInstance));
        }
    }

    private final CliClock clock;
    private final Set<FailureKind> reported = new HashSet<>();
    private long lastFailureNanos;
    private boolean wasConnected;
    private boolean disconnectReported; // a disconnect was printed, but no reconnect yet

    public WatchStatusMessages(CliClock clock) {
        this.clock = clock;
    }

    /** Throws the registry's error if it has rejected a watch, or has denied the last attempt to open it. */
    public static void throwIfRejected(WatchState state) {
        if (state instanceof WatchState.Rejected rejected) {
            throw rejected.cause();
        }
        if (state.refusal().isPresent()) {
            throw state.refusal().get();
        }
    }

    /** Prints a notice for each missing service of a watch that exists in another namespace. */
    public static void noticeMissing(CliInvocationContext session, InstanceWatch watch) {
        for (String service : watch.query().services()) {
            String hint = ServiceName.elsewhere(service, watch.otherNamespaces(service));
            if (!hint.isEmpty()) {
                session.terminal()
                        .notice("registryctl: " + watch.query().namespace() + '/' + service + " does not exist" + hint);
            }
        }
    }

    /** Returns the message to print for a new watch state, or empty if there is nothing new to report. */
    public Optional<String> line(WatchState current) {
        if (current instanceof WatchState.Following following) {
            boolean reconnected = disconnectReported;
            wasConnected = true;
            disconnectReported = false;
            return reconnected ? Optional.of("watch resumed on " + following.node()) : Optional.empty();
        }
        return current instanceof WatchState.Connecting connecting && wasConnected
                ? Optional.ofNullable(connecting.cause())
                        // The routine end of a JWT's lifetime. If a permission is really lost, the next attempt is
                        // denied.
                        .filter(cause -> cause.reason() != ErrorReason.PERMISSION_CHANGED)
                        .flatMap(this::onFailure)
                : Optional.empty();
    }

    private Optional<String> onFailure(RegistryException cause) {
        long now = clock.monotonicNanos();
        if (now - lastFailureNanos >= RESET_AFTER.toNanos()) {
            reported.clear();
        }
        lastFailureNanos = now;
        if (!reported.add(FailureKind.of(cause))) {
            return Optional.empty();
        }
        disconnectReported = true;
        return Optional.of(cause.getMessage() + "; trying another node");
    }
}
