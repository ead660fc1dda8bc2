package io.serviceregistry.client;

import java.time.Duration;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of the counters and gauges of a client, returned by {@link RegistryClient#stats()}.
 *
 * <p>Totals are cumulative since the client was built and never decrease. Each value is exact, but the snapshot is not atomic: a call that
 * completes concurrently may be included in one value and not yet in another.
 *
 * @param calls the call totals by API method, such as {@code Register}, sorted by name. Includes methods that were never called, and calls
 *     that the library makes internally
 * @param leases the statistics of automatically renewed leases
 * @param registrations the statistics of automatically renewed registrations
 * @param watches the statistics of watches, excluding those that back views
 * @param views the statistics of service views
 * @param streams the statistics of the streams behind watches and views
 */
public record ClientStats(
        SortedMap<String, Calls> calls,
        Leases leases,
        Registrations registrations,
        Watches watches,
        Views views,
        Streams streams) {

    public ClientStats {
        calls = Collections.unmodifiableSortedMap(new TreeMap<>(calls));
    }

    /**
     * The call totals of one API method.
     *
     * @param ok calls that succeeded
     * @param notApplied calls that failed without effect, including all failed reads
     * @param indeterminate calls that failed but may have taken effect
     * @param attempts requests that the client sent or tried to send, including first attempts
     * @param retries attempts after the first attempt of a call
     */
    public record Calls(long ok, long notApplied, long indeterminate, long attempts, long retries) {}

    /**
     * The statistics of automatically renewed leases. Renewals are counted per lease and attempt: a message with ten leases counts as ten,
     * and a renewal sent to two nodes counts as two.
     *
     * @param kept the current number of leases being renewed
     * @param sent total renewals sent
     * @param renewed total renewals that extended a valid lease
     * @param recovered total renewals that revived an expired lease, whose instance was {@code LAPSED} in the meantime
     * @param replaced total renewals rejected because a newer registration replaced the lease
     * @param unknown total renewals rejected because the lease is unknown
     * @param refused total renewals that a node could not process because of its own state
     * @param unanswered total renewals that timed out (after TTL/9, at most 5 s) or whose stream broke. A late response is also counted
     *     under its result
     */
    public record Leases(
            long kept,
            long sent,
            long renewed,
            long recovered,
            long replaced,
            long unknown,
            long refused,
            long unanswered) {}

    /**
     * The statistics of automatically renewed registrations, by {@link RegistrationState}.
     *
     * @param registering the current number that are not registered and are trying to register
     * @param registered the current number that are registered and whose renewals succeed
     * @param unreachable the current number that are registered but get no response to renewals
     * @param fenced the current number that a newer registration has replaced, and that wait for it to end
     * @param rejected the total that the registry rejected permanently
     * @param closed the total that the application closed
     * @param lost the total number of leases that became unknown to the registry, which forces a re-registration
     * @param reRegistered the total number of successful re-registrations
     */
    public record Registrations(
            long registering,
            long registered,
            long unreachable,
            long fenced,
            long rejected,
            long closed,
            long lost,
            long reRegistered) {}

    /**
     * The current number of open watches, by {@link WatchState}.
     *
     * @param connecting watches that are disconnected or not yet in sync
     * @param following watches that are in sync and receive every change
     */
    public record Watches(long connecting, long following) {}

    /**
     * The current number of open views, by {@link WatchState} and by {@link ServiceSnapshot.Source}. Each of the two groups adds up to the
     * number of open views.
     *
     * @param connecting views that are disconnected or not yet in sync
     * @param following views that are in sync and receive every change
     * @param rejected views whose query the registry rejected permanently
     * @param none views without any data
     * @param registry views whose data comes from the registry
     * @param kept views that retain instances which the registry no longer lists
     * @param cache views whose data comes from the cache file of an earlier process
     * @param fallback views that serve their fallback addresses
     * @param oldestAge the greatest {@link ServiceView#age() age} of any view, connected or not, or null if no view has an age
     */
    public record Views(
            long connecting,
            long following,
            long rejected,
            long none,
            long registry,
            long kept,
            long cache,
            long fallback,
            @Nullable Duration oldestAge) {}

    /**
     * The totals of the streams behind watches and views.
     *
     * @param opened streams opened
     * @param reconnects streams opened to resume a watch whose previous stream was lost
     * @param resyncs times that a watch received the full state again, because the registry could not supply the missed changes
     */
    public record Streams(long opened, long reconnects, long resyncs) {}
}
