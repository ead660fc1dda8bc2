package io.serviceregistry.node.auth;

import io.serviceregistry.node.core.access.Access;
import io.serviceregistry.node.core.access.Identity;
import io.serviceregistry.node.core.access.Need;
import io.serviceregistry.node.core.access.Rights;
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
public final class MissingRights {
    /** Maximum number of entries, which all fit into one response. The least recently seen entry is evicted. */
    static final int MAX_KEPT = 2_000;

    private static final long KEEP_NANOS = Duration.ofDays(1).toNanos();

    /** The report is marked incomplete if an entry seen within this time has been evicted. */
    private static final long LATELY_NANOS = Duration.ofMinutes(5).toNanos();

    /** A permission that one caller lacked for one kind of request; see {@code registry.v1.MissingRight}. */
    public record Missing(
            Identity caller, String call, String missing, boolean allowedAsAnonymous, long calls, long ageMillis) {}

    /** The missing permissions, most recently seen first. */
    public record Report(List<Missing> missing, boolean incomplete) {}

    private record Call(Identity caller, Optional<Proof.Flaw> flaw, String what, Need need) {}

    private record Seen(long calls, long lastNanos) {}

    private final Clock clock;
    private final Map<Call, Seen> seen = new LinkedHashMap<>(16, 0.75f, true);
    private @Nullable Seen lastDropped;

    MissingRights(Clock clock) {
        this.clock = clock;
    }

    /** Records a request whose caller lacks a permission. */
    public synchronized void note(Proof proof, String what, Need need) {
        seen.merge(
                new Call(proof.identity(), proof.flaw(), what, need),
                new Seen(1, clock.monotonicNanos()),
                (before, now) -> new Seen(before.calls() + 1, now.lastNanos()));
        if (seen.size() > MAX_KEPT) {
            lastDropped = seen.remove(seen.keySet().iterator().next());
        }
    }

    /** Returns the permissions that are still missing under the given grants. Evaluates them outside the lock that requests need. */
    public Report report(Access access) {
        Map<Call, Seen> calls;
        long nowNanos;
        boolean incomplete;
        synchronized (this) {
            nowNanos = clock.monotonicNanos();
            seen.values().removeIf(each -> nowNanos - each.lastNanos() > KEEP_NANOS);
            calls = new LinkedHashMap<>(seen);
            incomplete = lastDropped != null && nowNanos - lastDropped.lastNanos() < LATELY_NANOS;
        }
        List<Missing> found = new ArrayList<>();
        calls.forEach((call, when) -> {
            Optional<Rights> rights = access.asClosed()
                    .rightsOf(call.caller())
                    .filter(any -> call.flaw().isEmpty());
            if (rights.isEmpty() || !rights.get().own().allow(call.need())) {
                String missing = rights.isPresent()
                        ? call.need().toString()
                        : "a valid token"
                                + call.flaw().map(flaw -> ": " + flaw.why()).orElse("");
                found.add(new Missing(
                        call.caller(),
                        call.what(),
                        missing,
                        rights.isPresent() && rights.get().allow(call.need()),
                        when.calls(),
                        TimeUnit.NANOSECONDS.toMillis(nowNanos - when.lastNanos())));
            }
        });
        Collections.reverse(found);
        return new Report(found, incomplete);
    }
}
