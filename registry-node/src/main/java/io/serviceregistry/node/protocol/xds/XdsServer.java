package io.serviceregistry.node.protocol.xds;

import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.api.ApiOperations;
import io.serviceregistry.node.api.operation.AdmissionControl;
import io.serviceregistry.node.api.operation.AuthorizedStream;
import io.serviceregistry.node.api.operation.WatchOperations;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.config.section.XdsConfig;
import io.serviceregistry.node.error.ApiException;
import io.serviceregistry.node.mirror.MirrorSet;
import io.serviceregistry.node.net.limits.MemoryReservation;
import io.serviceregistry.node.protocol.common.BidiStreamMethod;
import io.serviceregistry.node.time.Clock;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * The aggregated discovery service of a node. Its public methods are thread-safe. All state is confined to one thread, which never blocks, so
 * xDS can use at most one processor.
 */
public final class XdsServer implements BidiStreamMethod {
    public static final String METHOD =
            "envoy.service.discovery.v3.AggregatedDiscoveryService/StreamAggregatedResources";

    /** Fractions of the heap for each of the two caches, and for the names in subscriptions and in waiting requests, each. */
    private static final int CACHE_HEAP_DIVISOR = 32;

    private static final int SUBSCRIPTION_HEAP_DIVISOR = 8;

    /** Heap for the names of a stream that is not counted, so that a client of one service is served even if others use up the limit. */
    private static final int EXEMPT_BYTES = 2 << 10;

    final XdsChangeNotifier changes;
    final XdsMirrorReader mirrors;
    final XdsMirrorFollower follower;
    final FairPushQueue pushes;
    final XdsResourceCache resources;
    final int maxServices;

    private final WatchOperations watches;
    private final ScheduledExecutorService thread;
    private final XdsCounters counters;
    private final int maxSubscriptionBytes;
    private final Set<XdsCall> calls = new LinkedHashSet<>();
    private final AtomicLong requestBytes = new AtomicLong();
    private long subscriptionBytes;
    private boolean stopping;

    private XdsServer(
            XdsConfig config,
            ApiOperations operations,
            MirrorSet mirrorSet,
            String clusterId,
            long heapBytes,
            Clock clock,
            ScheduledExecutorService thread) {

        this.watches = operations.watches();
        this.thread = thread;
        this.counters = new XdsCounters(clock);
        this.changes = new XdsChangeNotifier(config.pushInterval(), thread);
        this.mirrors = new XdsMirrorReader(mirrorSet, clusterId, config.maxStaleness());
        this.follower = new XdsMirrorFollower(operations.federation(), mirrorSet, changes, this::execute);
        this.pushes = new FairPushQueue(config.maxBytesPerSecond(), clock, thread);
        this.resources = new XdsResourceCache(heapBytes / CACHE_HEAP_DIVISOR, changes, mirrors, pushes, counters);
        this.maxServices = config.maxServices();
        this.maxSubscriptionBytes = (int) Math.min(Integer.MAX_VALUE, heapBytes / SUBSCRIPTION_HEAP_DIVISOR);
    }

    /**
     * Starts a server, which closes its streams when {@code admission} stops.
     *
     * @param clusterId the id of the local cluster
     * @param heapBytes the size of the heap, of which the server's memory limits are fractions
     * @param thread a single thread, on which the server runs until it is shut down
     */
    public static XdsServer start(
            XdsConfig config,
            ApiOperations operations,
            AdmissionControl admission,
            MirrorSet mirrors,
            String clusterId,
            long heapBytes,
            Clock clock,
            ScheduledExecutorService thread) {
        XdsServer server = new XdsServer(config, operations, mirrors, clusterId, heapBytes, clock, thread);
        server.changes.addListener(XdsChangeNotifier.PERMISSIONS, () -> server.forEachStream(XdsStream::authorize));
        operations.discovery().catalog().subscribe(server.changes, thread);
        server.follower.start();
        admission.whenStopping(() -> server.execute(server::stop));
        server.execute(server::tick);
        return server;
    }

    @Override
    public String fullName() {
        return METHOD;
    }

    @Override
    public Listener open(ApiCaller caller, MemoryReservation reservation, Call transport) {
        XdsCall call = new XdsCall(this, caller, reservation, transport);
        execute(() -> {
            calls.add(call);
            if (stopping) {
                call.close(AdmissionControl.stopping());
            }
        });
        transport.requestNext();
        return call;
    }

    public XdsCounters counters() {
        return counters;
    }

    /** Returns the number of responses that wait for the rate limit. */
    public int pendingResponses() {
        return pushes.size();
    }

    /** Admits the caller of a stream. May be called from any thread. */
    CompletableFuture<AuthorizedStream> admit(ApiCaller caller, XdsCall call) {
        return watches.openStream(caller, call);
    }

    /** Runs a task on the xDS thread. May be called from any thread. */
    void execute(Runnable task) {
        try {
            thread.execute(task);
        } catch (RejectedExecutionException e) {
            // The node is stopping, and has closed its connections.
        }
    }

    void remove(XdsCall call) {
        calls.remove(call);
    }

    /** Changes the heap that is counted for one stream's names, or throws {@link ApiException} with {@code TOO_MANY_WATCHES} if it cannot grow. */
    void resizeSubscriptions(long fromBytes, long toBytes) {
        long growth = Math.max(0, toBytes - EXEMPT_BYTES) - Math.max(0, fromBytes - EXEMPT_BYTES);
        if (growth > 0 && subscriptionBytes + growth > maxSubscriptionBytes) {
            throw memoryExhausted("subscriptions");
        }
        subscriptionBytes += growth;
    }

    /**
     * Counts the heap of a parsed request while it waits for admission or for the xDS thread. May be called from any thread.
     *
     * @return a task that releases the memory, and must run once
     * @throws ApiException with {@code TOO_MANY_WATCHES} if too many large requests are waiting
     */
    Runnable reserveRequest(XdsRequest request) {
        long bytes = Math.max(0, XdsSubscription.estimatedBytes(request.names()) - EXEMPT_BYTES);
        if (bytes > 0 && requestBytes.addAndGet(bytes) > maxSubscriptionBytes) {
            requestBytes.addAndGet(-bytes);
            throw memoryExhausted("requests");
        }
        return () -> requestBytes.addAndGet(-bytes);
    }

    private ApiException memoryExhausted(String user) {
        return new ApiException(
                ErrorCode.TOO_MANY_WATCHES,
                "xDS " + user + " use their memory limit of " + maxSubscriptionBytes
                        + " bytes on this node: subscribe to fewer names, or give the node more heap",
                maxSubscriptionBytes);
    }

    /** Closes the streams whose credentials have expired, or all if the node has stopped serving. */
    private void tick() {
        forEachStream(XdsStream::tick);
        var unused = thread.schedule(this::tick, 1, TimeUnit.SECONDS);
    }

    private void forEachStream(Consumer<XdsStream> task) {
        List.copyOf(calls).forEach(call -> call.withStream(task));
    }

    private void stop() {
        stopping = true;
        List.copyOf(calls).forEach(call -> call.close(AdmissionControl.stopping()));
    }
}
