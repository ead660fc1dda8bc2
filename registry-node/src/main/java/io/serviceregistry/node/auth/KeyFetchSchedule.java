package io.serviceregistry.node.auth;

import io.serviceregistry.internal.ExponentialDelay;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/**
 * Decides when to fetch the issuer's keys. Thread-safe.
 *
 * <p>An unknown key id usually means that the issuer has rotated its keys, so it triggers a fetch. Any caller can send one, so these
 * fetches are rate limited. An id that is still unknown after its fetch is remembered as absent: a caller that repeats an old token
 * then does not use up the limit and delay the next rotation.
 */
final class KeyFetchSchedule {
    private static final long PERIOD_NANOS = Duration.ofMinutes(5).toNanos();
    private static final long NEW_ID_INTERVAL_NANOS = Duration.ofSeconds(20).toNanos();

    /** An absent key may still appear, for example if the issuer's key set is behind a cache. */
    private static final long ABSENT_ID_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

    private static final long MIN_BACKOFF_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long MAX_BACKOFF_NANOS = Duration.ofSeconds(30).toNanos();
    private static final long FRESH_NANOS = Duration.ofSeconds(5).toNanos();
    private static final int MAX_IDS = 1_000;

    private final Clock clock;

    // Hashes of key ids, which callers choose. An id moves from pending to inFlight to absent.
    private final Set<String> pending = new HashSet<>();
    private final Set<String> inFlight = new HashSet<>();
    private final Set<String> absent = new HashSet<>();

    private long dueAtNanos;
    private long newIdAllowedAtNanos;
    private long fetchedAtNanos;
    private int failures; // 0 unless the last fetch failed

    KeyFetchSchedule(Clock clock) {
        this.clock = clock;
        this.dueAtNanos = clock.monotonicNanos();
        this.newIdAllowedAtNanos = dueAtNanos;
        this.fetchedAtNanos = dueAtNanos;
    }

    /** Records a JWT with an unknown key id. Returns true if the issuer may have this key, so that a retry may succeed. */
    synchronized boolean onUnknownKey(String keyIdHash) {
        if (absent.contains(keyIdHash)) {
            if (failures == 0) {
                dueAtNanos = fetchedAtNanos + ABSENT_ID_INTERVAL_NANOS;
            }
            return false;
        }
        if (pending.size() < MAX_IDS && !inFlight.contains(keyIdHash)) {
            pending.add(keyIdHash);
        }
        return clock.monotonicNanos() - fetchedAtNanos > FRESH_NANOS;
    }

    synchronized boolean isDue() {
        long nowNanos = clock.monotonicNanos();
        return nowNanos - dueAtNanos >= 0
                || (failures == 0 && !pending.isEmpty() && nowNanos - newIdAllowedAtNanos >= 0);
    }

    synchronized void started() {
        if (!pending.isEmpty()) {
            newIdAllowedAtNanos = clock.monotonicNanos() + NEW_ID_INTERVAL_NANOS;
        }
        if (inFlight.size() < MAX_IDS) {
            inFlight.addAll(pending);
        }
        pending.clear();
    }

    synchronized void succeeded(boolean keysChanged) {
        if (keysChanged || absent.size() >= MAX_IDS) {
            absent.clear();
        }
        // After a change, the ids may be among the new keys. If one is not, its next JWT records it again.
        if (!keysChanged) {
            absent.addAll(inFlight);
        }
        inFlight.clear();
        failures = 0;
        fetchedAtNanos = clock.monotonicNanos();
        dueAtNanos = fetchedAtNanos + PERIOD_NANOS;
    }

    synchronized void failed() {
        dueAtNanos = clock.monotonicNanos() + ExponentialDelay.nanos(MIN_BACKOFF_NANOS, failures++, MAX_BACKOFF_NANOS);
    }
}
