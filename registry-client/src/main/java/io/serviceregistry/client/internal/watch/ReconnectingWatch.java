package io.serviceregistry.client.internal.watch;

import io.serviceregistry.client.AccessRefusedException;
import io.serviceregistry.client.ClusterChoice;
import io.serviceregistry.client.ClusterResult;
import io.serviceregistry.client.ErrorDetails;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.InstanceFilter;
import io.serviceregistry.client.Outcome;
import io.serviceregistry.client.ReadOptions;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.UnavailableException;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.client.WatchState;
import io.serviceregistry.client.WatchedInstances;
import io.serviceregistry.client.internal.call.AttemptFailure;
import io.serviceregistry.client.internal.call.CallRetrySafety;
import io.serviceregistry.client.internal.call.ClusterIdentity;
import io.serviceregistry.client.internal.call.ErrorClassifier;
import io.serviceregistry.client.internal.call.FailureDiagnosis;
import io.serviceregistry.client.internal.call.FederationErrors;
import io.serviceregistry.client.internal.call.GrpcExceptionMapper;
import io.serviceregistry.client.internal.call.HomeRoute;
import io.serviceregistry.client.internal.call.RetryLog;
import io.serviceregistry.client.internal.concurrent.ClientLog;
import io.serviceregistry.client.internal.concurrent.RecoveringScheduler;
import io.serviceregistry.client.internal.model.ClientRequestMapper;
import io.serviceregistry.client.internal.model.ClientWatchMapper;
import io.serviceregistry.internal.ExponentialDelay;
import io.serviceregistry.internal.ServiceName;
import io.serviceregistry.proto.v1.ResponseHeader;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A watch that survives stream failures. If a stream closes or stays idle for too long, the watch reconnects to another node and resumes
 * from its last revision.
 *
 * <p>The state changes on the scheduler's thread. Public methods may be called from any thread.
 */
public final class ReconnectingWatch {

    /** Time without a response after which a watch stream is considered dead. Nodes send a message at least every six seconds. */
    static final long IDLE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(15);

    /** Limit for the timeout of a new stream, which doubles if streams time out while they wait at overloaded nodes. */
    private static final long MAX_START_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);

    private static final long CONNECTING_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Staleness above which a node may be partitioned, so that the watch moves to another node. */
    static final long STALE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Maximum random delay before the first reconnect, until a node has announced its own value. */
    static final long DEFAULT_SPREAD_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** Errors which mean that a node has data but cannot guarantee the requested freshness. */
    private static final Set<ErrorReason> FRESHNESS_ERRORS =
            EnumSet.of(ErrorReason.NO_QUORUM, ErrorReason.NO_LEADER, ErrorReason.NOT_FRESH_ENOUGH);

    /** Metadata key in NOT_READY errors from a restarted node that has no quorum but serves LOCAL reads. */
    private static final String STALE_READS = "stale_reads";

    private static final ClientLog log = ClientLog.of(ReconnectingWatch.class);

    private final WatchQuery query;
    private final ClusterChoice cluster;
    private final WatchObserver observer;
    private final boolean allowStale;
    private final HomeRoute<WatchDependencies> route;
    private WatchDependencies env; // of the cluster that serves the namespace
    private final RecoveringScheduler loop;
    private final WatchStateHolder state;
    private final WatchResponseAssembler watched;
    private final RetryLog retries;
    private final WatchFreshness freshness = new WatchFreshness();
    private final Set<String> tried = new HashSet<>();
    private int failures;
    private int startTimeouts; // streams in a row that timed out before they were established
    private int freshnessErrors;
    private long spreadNanos = DEFAULT_SPREAD_NANOS;
    private boolean freshWhenSynced;
    private long openedAtNanos;
    private final AtomicInteger attempt = new AtomicInteger(); // also read by the dialer
    private WatchStreams.@Nullable Stream stream;
    private String node = "";
    private boolean established;
    private boolean resumed;
    private long credentialsAtSnapshot;
    private long lastResponseNanos;
    private long movedAtNanos;
    private ClusterIdentity lastCluster = ClusterIdentity.UNKNOWN;

    private volatile long restoredAtRevision;
    private volatile Map<String, List<String>> otherNamespaces = Map.of();
    private volatile ClusterResult<WatchedInstances> current = new ClusterResult<>(WatchedInstances.NONE, "", false);

    /** Creates a watch that does not fall back to stale reads. */
    public ReconnectingWatch(WatchQuery query, WatchObserver observer, WatchDependencies env) {
        this(query, ClusterChoice.DEFAULT, observer, () -> env, false);
    }

    /** Creates a watch that, if its last argument is true, accepts a stale snapshot when no node can provide the requested freshness. */
    public ReconnectingWatch(
            WatchQuery query,
            ClusterChoice cluster,
            WatchObserver observer,
            HomeRoute<WatchDependencies> route,
            boolean allowStale) {
        this.query = query;
        this.retries = new RetryLog(log, "watch " + query.namespace() + '/' + query.services());
        this.cluster = cluster;
        this.allowStale = allowStale;
        this.observer = observer;
        this.route = route;
        this.env = route.current();
        this.loop = new RecoveringScheduler(env.scheduler(), this::recover);
        this.state = new WatchStateHolder(observer, env.wallClock());
        this.watched = new WatchResponseAssembler(
                header -> this.env.nodes().isFromMirror(header), query.filter() == InstanceFilter.PASSING);
        this.movedAtNanos = loop.nowNanos() - STALE_NANOS;
    }

    public WatchQuery query() {
        return query;
    }

    /** Returns the watched instances as last reported by the registry. */
    public WatchedInstances current() {
        return current.value();
    }

    public ClusterResult<WatchedInstances> currentInCluster() {
        ClusterResult<WatchedInstances> known = current;
        return new ClusterResult<>(known.value(), known.cluster(), isStale()); // bookmarks change the staleness
    }

    public long restoredAtRevision() {
        return restoredAtRevision;
    }

    /** Must run before the snapshot is published, so that a reader who sees the snapshot also sees the restore. */
    private void detectRestore(WatchUpdate.Synced step) {
        if (!lastCluster.equals(ClusterIdentity.UNKNOWN)
                && !step.authoritative()
                && !step.cluster().continues(lastCluster)) {
            restoredAtRevision = step.current().revision();
        }
        lastCluster = step.cluster();
    }

    public List<String> otherNamespaces(String service) {
        return otherNamespaces.getOrDefault(service, List.of());
    }

    /** Returns an upper bound for the age of the watched instances, or empty if it is unknown. */
    public Optional<Duration> age() {
        return freshness.age(loop.nowNanos());
    }

    /** Returns true if the node last reported the mirror that this watch reads as stale. */
    public boolean isStale() {
        return freshness.isStale();
    }

    public WatchState state() {
        return state.current();
    }

    /**
     * Returns a future that completes on the scheduler's thread once the watch has synced. It fails if the watch terminates or access is
     * denied before then.
     */
    public CompletableFuture<Void> synced() {
        return state.synced();
    }

    /** Waits until the state matches {@code wanted} or the timeout elapses, and returns the state at that time. */
    public WatchState await(Predicate<WatchState> wanted, long timeoutNanos) throws InterruptedException {
        return state.await(wanted, timeoutNanos);
    }

    public void start() {
        loop.execute(this::connect);
    }

    /** Moves the watch to the new home of its namespace, if it has moved. */
    public void refreshHome() {
        loop.execute(() -> {
            if (!state().isFinal() && route.refresh()) {
                switchCluster(null);
            }
        });
    }

    /** Resumes an open stream as a new one, without reporting a disconnection. */
    public void resendHeaders() {
        loop.execute(() -> {
            if (stream != null) {
                moveToPreferredNode();
            }
        });
    }

    /** Closes the watch. The future completes once it has terminated. */
    public CompletableFuture<Void> close() {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        loop.execute(() -> {
            try {
                terminate(new WatchState.Closed());
            } finally {
                ended.complete(null);
            }
        });
        return ended;
    }

    /** Recovers from an exception by requesting a full snapshot from another node, in case this node caused it. */
    private void recover() {
        if (!state().isFinal()) {
            watched.clearResumePoint();
            env.nodes().markFailed(node, loop.nowNanos());
            reconnect(null, 0);
        }
    }

    /** Continues with a snapshot from the current cluster of the route. */
    private void switchCluster(@Nullable RegistryException cause) {
        env = route.current();
        watched.clearResumePoint();
        tried.clear();
        freshnessErrors = 0;
        reconnect(cause, 0);
    }

    private void connect() {
        if (state().isFinal()) {
            return;
        }
        if (tried.size() >= env.nodes().ring().size()) {
            tried.clear(); // all nodes were tried: start a new round
        }
        node = env.nodes().pickForReading(tried, loop.nowNanos());
        int number = attempt.get();
        var waiter =
                new WaitingWatch(loop, env.backoff(), () -> number == attempt.get(), this::onUnreachable, this::open);
        if (!env.gate().await(node, waiter)) {
            open(node);
        }
    }

    private void onUnreachable(String address, AttemptFailure failure) {
        failures = Math.max(failures, env.nodes().ring().size());
        env.streams().onOpenFailed(watched.canResume());
        reportFailure(toException(address, failure));
    }

    private void open(String address) {
        long now = loop.nowNanos();
        node = address;
        tried.add(node);
        established = false;
        lastResponseNanos = now;
        openedAtNanos = now;
        watched.discardPartial();
        freshWhenSynced = false;
        WatchRequest request;
        // Without a bootstrap id, a resume point cannot distinguish two remotes that have the same cluster id.
        resumed = watched.canResume()
                && (!cluster.isFailover() || watched.cluster().foundingId() != 0);
        if (resumed) {
            request = ClientWatchMapper.resume(query, cluster, watched.resumePoint());
        } else {
            credentialsAtSnapshot = env.credentialChanges().getAsLong();
            ReadOptions read = read();
            freshWhenSynced = read.consistency() == ReadOptions.Consistency.LINEARIZABLE;
            request = ClientWatchMapper.fromSnapshot(query, cluster, read);
        }
        int number = attempt.incrementAndGet();
        stream = env.streams().open(node, request, new WatchStreams.Reader() {
            @Override
            public void onWatchResponse(WatchResponse response) {
                if (number == attempt.get()) {
                    loop.runStep(() -> handleResponse(response));
                }
            }

            @Override
            public void onWatchFailure(AttemptFailure failure) {
                if (number == attempt.get()) {
                    loop.runStep(() -> handleFailure(failure));
                }
            }
        });
        WatchPlacement placement = new WatchPlacement(env.nodes(), node, now);
        scheduleConnectingCheck(number, placement, !resumed);
        scheduleLivenessCheck(number, placement);
    }

    /** Returns the requested read options, or a local read if stale data is allowed and every node is down or cannot guarantee freshness. */
    private ReadOptions read() {
        boolean allRejected =
                freshnessErrors > 0 && failures >= env.nodes().ring().size();
        return allowStale && allRejected ? ReadOptions.local() : ClientRequestMapper.adapt(query.read(), cluster);
    }

    /** Periodically checks the current stream, and reconnects if it is idle or its node has left the ring. */
    private void scheduleLivenessCheck(int number, WatchPlacement placement) {
        loop.schedule(IDLE_TIMEOUT_NANOS / 3, () -> {
            if (number != attempt.get() || state().isFinal()) {
                return;
            }
            if (loop.nowNanos() - lastResponseNanos
                    >= ExponentialDelay.nanos(IDLE_TIMEOUT_NANOS, startTimeouts, MAX_START_TIMEOUT_NANOS)) {
                startTimeouts += established ? 0 : 1;
                log.info("Watch stream from node {} timed out; switching to another node", node);
                env.nodes().markFailed(node, loop.nowNanos());
                reconnect(unavailable(ErrorReason.UNREACHABLE, "the stream timed out"), 0);
            } else if (!env.nodes().ring().contains(node)) {
                log.debug("Node {} is no longer a member; moving the watch to another node", node);
                reconnect(unavailable(ErrorReason.UNREACHABLE, "the node is no longer a member"), 0);
            } else if (established && placement.shouldMove(loop.nowNanos())) {
                moveToPreferredNode();
            } else {
                scheduleLivenessCheck(number, placement);
            }
        });
    }

    /** Leaves a hung node early. A timeout cannot tell it from a node that has queued the snapshot, but a cheap call can. */
    private void scheduleConnectingCheck(int number, WatchPlacement placement, boolean probe) {
        loop.schedule(CONNECTING_CHECK_NANOS, () -> {
            if (number != attempt.get() || established) {
                return;
            }
            if (placement.shouldStopConnecting()) {
                moveToPreferredNode();
                return;
            }
            scheduleConnectingCheck(number, placement, false);
            if (probe) {
                env.probeNode().run();
            }
        });
    }

    /** Resumes on the preferred node. Nothing has failed, so the watch does not report a disconnection. */
    private void moveToPreferredNode() {
        closeStream();
        tried.clear();
        connect();
    }

    private void closeStream() {
        attempt.incrementAndGet();
        WatchStreams.Stream open = stream;
        stream = null;
        if (open != null) {
            open.cancel();
        }
    }

    private void handleResponse(WatchResponse response) {
        // Check only now: the stream's token is not read until it has a connection.
        if (resumed
                && !established
                && dependsOnPermissions()
                && env.credentialChanges().getAsLong() != credentialsAtSnapshot) {
            watched.clearResumePoint();
            reconnect(null, 0);
            return;
        }
        lastResponseNanos = loop.nowNanos();
        WatchUpdate step = watched.applyResponse(response);
        if (step instanceof WatchUpdate.Synced synced) {
            detectRestore(synced);
        }
        current = new ClusterResult<>(watched.current(), watched.clusterName(), false);
        if (response.hasSynced()) {
            env.nodes().observeHeader(node, response.getSynced().getHeader());
            updateSpread(response.getSynced().getReconnectSpreadMillis());
            freshness.onSnapshot(
                    response.getSynced().getHeader(),
                    freshWhenSynced ? Long.valueOf(openedAtNanos) : null,
                    lastResponseNanos);
        } else if (response.hasBookmark()) {
            env.nodes().observeHeader(node, response.getBookmark().getHeader());
            env.nodes().observeMembersVersion(response.getBookmark().getMembersVersion());
            updateSpread(response.getBookmark().getReconnectSpreadMillis());
        }
        if (step instanceof WatchUpdate.Synced synced) {
            otherNamespaces = synced.otherNamespaces();
            observer.synced(synced);
        } else if (step instanceof WatchUpdate.Changed changed) {
            otherNamespaces = Map.of();
            observer.changed(changed);
        }
        boolean changesEnded =
                response.hasChanges() && !response.getChanges().getContinues(); // possibly all filtered out
        if (step != null || changesEnded || response.hasBookmark()) {
            markFollowing();
        }
        if (response.hasBookmark()) {
            checkFreshness(response.getBookmark().getHeader());
        }
    }

    /** Returns true for a watch of a whole namespace or of all, whose content depends on permissions and cannot be resumed after they change. */
    private boolean dependsOnPermissions() {
        return query.services().isEmpty() || query.namespace().equals(ServiceName.ALL_NAMESPACES);
    }

    private void markFollowing() {
        if (!established) {
            established = true;
            failures = 0;
            startTimeouts = 0;
            freshnessErrors = 0;
            tried.clear();
            tried.add(node);
            env.nodes().markHealthy(node);
            env.nodes().preferIfUndecided(node);
            route.onAccepted();
            retries.onSuccess();
            state.transitionTo(new WatchState.Following(node));
        }
    }

    private void updateSpread(int millis) {
        if (millis > 0) {
            spreadNanos = TimeUnit.MILLISECONDS.toNanos(millis);
        }
    }

    /** Updates the data's age from a bookmark, and moves to another node if it is too old. A partitioned node keeps sending bookmarks. */
    private void checkFreshness(ResponseHeader header) {
        freshness.onBookmark(header, lastResponseNanos);
        // The age of a mirror does not describe the node. But a node without a leader may miss the return of the local
        // instances.
        boolean suspect = env.nodes().isFromMirror(header)
                ? cluster.isFailover() && header.getLeaderId().isEmpty()
                : WatchFreshness.ageNanos(header) > STALE_NANOS;
        // Also with a single address, which may be a proxy.
        if (suspect
                && lastResponseNanos - movedAtNanos >= STALE_NANOS
                && !env.nodes().awaitsQuorum(lastResponseNanos)) {
            log.info("Node {} is stale and may be partitioned; moving the watch to another node", node);
            movedAtNanos = lastResponseNanos;
            env.nodes().markFailed(node, lastResponseNanos);
            reconnect(unavailable(ErrorReason.NO_QUORUM, "the node has no quorum, so its data may be stale"), 0);
        }
    }

    private void handleFailure(AttemptFailure failure) {
        RegistryException error = toException(node, failure);
        log.debug("A watch stream failed: {}", error.getMessage());
        if (error.reason() == ErrorReason.WRONG_CLUSTER) {
            switchCluster(route.follow(error).orElse(null));
            return;
        }
        if (error.reason() == ErrorReason.INVALID_FIELD) {
            terminate(new WatchState.Rejected(error));
            return;
        }
        if (error instanceof AccessRefusedException && state().refusal().isEmpty()) {
            log.warn(
                    "The registry denied access for the watch of {}; retrying: {}",
                    query.services(),
                    error.getMessage());
        }
        boolean permissionsChanged =
                error.reason() == ErrorReason.PERMISSION_CHANGED || error instanceof AccessRefusedException;
        if (error.reason() == ErrorReason.REVISION_IN_FUTURE || (permissionsChanged && dependsOnPermissions())) {
            watched.clearResumePoint();
        }
        boolean offersStale = error.details().metadata().containsKey(STALE_READS) && observer.acceptsUnknownAge();
        freshnessErrors += FRESHNESS_ERRORS.contains(error.reason()) || offersStale ? 1 : 0;
        if (FailureDiagnosis.isNotARegistryNode(failure)) {
            env.nodes().markWrongAddress(node);
        } else if (cluster.isNamed()
                ? FederationErrors.isNodeUnhealthy(error)
                : ErrorClassifier.isNodeUnhealthy(error)) {
            env.nodes().markFailed(node, loop.nowNanos());
        }
        boolean elsewhere = ErrorClassifier.isNodeSpecific(error)
                && tried.size() < env.nodes().ring().size();
        reconnect(error, elsewhere ? 0 : FailureDiagnosis.retryDelay(failure).toNanos());
    }

    private RegistryException toException(String address, AttemptFailure failure) {
        return GrpcExceptionMapper.toException(
                failure, CallRetrySafety.READ, "Watch at " + env.nodes().describe(address));
    }

    private void reportFailure(@Nullable RegistryException cause) {
        state.onReconnecting(cause);
        if (cause != null) {
            retries.onFailure(loop.nowNanos(), cause.getMessage());
        }
    }

    private RegistryException unavailable(ErrorReason reason, String detail) {
        return new UnavailableException(
                "Watch at " + env.nodes().describe(node) + ": " + detail,
                new ErrorDetails(reason, Outcome.NOT_APPLIED, true, Map.of()),
                null);
    }

    /**
     * Closes the stream and schedules a new one. To avoid a thundering herd, the first delay is random within the spread that the node
     * announced. Later delays use exponential backoff.
     *
     * @param retryAfterNanos the retry delay that the node requested, which is added to the delay
     */
    private void reconnect(@Nullable RegistryException cause, long retryAfterNanos) {
        closeStream();
        reportFailure(cause);
        failures++;
        int number = attempt.get();
        long wait = failures == 1
                ? env.backoff().withinNanos(spreadNanos)
                : env.backoff().delayNanos(failures - 1);
        if (cause instanceof AccessRefusedException) {
            wait = env.backoff().slowDelayNanos(failures);
        }
        loop.schedule(retryAfterNanos + wait, () -> {
            if (number == attempt.get()) {
                connect();
            }
        });
    }

    private void terminate(WatchState last) {
        if (state().isFinal()) {
            return;
        }
        attempt.incrementAndGet();
        WatchStreams.Stream open = stream;
        stream = null;
        try {
            state.transitionTo(last);
        } finally {
            env.onTerminated().accept(this);
            if (open != null) {
                open.cancel();
            }
        }
    }
}
