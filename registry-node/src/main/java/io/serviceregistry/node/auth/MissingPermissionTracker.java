package io.serviceregistry.node.auth;

import io.serviceregistry.node.auth.AuthenticationResult.CredentialError;
import io.serviceregistry.node.core.access.AccessPolicy;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.permission.CallerIdentity;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tracks this node's callers that have no grant of their own for a permission that they use, so that an operator can review them before
 * enforcing access control. Thread-safe.
 */
public final class MissingPermissionTracker {
    /** Maximum number of entries, which all fit into one response. The least recently seen entry is evicted. */
    static final int MAX_ENTRIES = 2_000;

    private static final long RETENTION_NANOS = Duration.ofDays(1).toNanos();

    /** The report is marked incomplete if an entry seen within this time has been evicted. */
    private static final long RECENT_NANOS = Duration.ofMinutes(5).toNanos();

    /** A permission that one caller lacked for one kind of request; see {@code registry.v1.MissingRight}. */
    public record MissingPermission(
            CallerIdentity caller,
            String call,
            String missing,
            boolean allowedAsAnonymous,
            long calls,
            long ageMillis) {}

    /** The missing permissions, most recently seen first. */
    public record Report(List<MissingPermission> missing, boolean incomplete) {}

    private record RequestKey(
            CallerIdentity caller, Optional<CredentialError> error, String action, RequiredPermission need) {}

    private record Occurrences(long calls, long lastNanos) {}

    private final Clock clock;
    private final Map<RequestKey, Occurrences> entries = new LinkedHashMap<>(16, 0.75f, true);
    private @Nullable Occurrences lastEvicted;

    MissingPermissionTracker(Clock clock) {
        this.clock = clock;
    }

    public synchronized void track(AuthenticationResult caller, String action, RequiredPermission need) {
        entries.merge(
                new RequestKey(caller.identity(), caller.credentialError(), action, need),
                new Occurrences(1, clock.monotonicNanos()),
                (before, now) -> new Occurrences(before.calls() + 1, now.lastNanos()));
        if (entries.size() > MAX_ENTRIES) {
            lastEvicted = entries.remove(entries.keySet().iterator().next());
        }
    }

    /** Returns the permissions that are still missing under the given grants. Evaluates them outside the lock that requests need. */
    public Report report(AccessPolicy access) {
        Map<RequestKey, Occurrences> calls;
        long nowNanos;
        boolean incomplete;
        synchronized (this) {
            nowNanos = clock.monotonicNanos();
            entries.values().removeIf(each -> nowNanos - each.lastNanos() > RETENTION_NANOS);
            calls = new LinkedHashMap<>(entries);
            incomplete = lastEvicted != null && nowNanos - lastEvicted.lastNanos() < RECENT_NANOS;
        }
        List<MissingPermission> found = new ArrayList<>();
        calls.forEach((call, when) -> {
            Optional<Permissions> permissions = access.asEnforced()
                    .permissionsOf(call.caller())
                    .filter(any -> call.error().isEmpty());
            if (permissions.isEmpty() || !permissions.get().withoutAnonymous().allows(call.need())) {
                String missing = permissions.isPresent()
                        ? call.need().toString()
                        : "a valid token"
                                + call.error()
                                        .map(error -> ": " + error.reason())
                                        .orElse("");
                boolean asAnonymous =
                        permissions.isPresent() && permissions.get().allows(call.need());
                long ageMillis = TimeUnit.NANOSECONDS.toMillis(nowNanos - when.lastNanos());
                found.add(new MissingPermission(
                        call.caller(), call.action(), missing, asAnonymous, when.calls(), ageMillis));
            }
        });
        Collections.reverse(found);
        return new Report(found, incomplete);
    }
}
