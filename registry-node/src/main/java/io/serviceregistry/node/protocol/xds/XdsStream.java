package io.serviceregistry.node.protocol.xds;

import com.google.protobuf.ByteString;
import io.serviceregistry.node.api.error.NotFreshEnoughException;
import io.serviceregistry.node.api.operation.AuthorizedStream;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.common.ServiceKey;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An admitted ADS stream and its subscriptions. Every response is authorized against a state at least as new as its content. Confined to the
 * xDS thread.
 */
final class XdsStream {
    /** Seconds after which missing permissions are recorded again, as a stream may be weeks old when an operator requests the report. */
    private static final int TRACK_INTERVAL_TICKS = 30;

    /** The tick at which a client that has not subscribed to endpoints counts as new. The first tick may come at once. */
    private static final int WILDCARD_WAIT_TICKS = 2;

    /** Seconds for which a node without a quorum serves fresh mirrors on a new stream, before it lets the client try another node. */
    private static final int STALE_STREAM_TICKS = 5;

    private final XdsServer server;
    private final XdsCall call;
    private final AuthorizedStream access;
    private final XdsClientInfo client;
    private final XdsWildcard wildcard;
    private final XdsConsumerWatches watches;
    private final Map<XdsResourceType, XdsSubscription> subscriptions = new EnumMap<>(XdsResourceType.class);
    private final Map<XdsResourceType, Long> nameBytes = new EnumMap<>(XdsResourceType.class);
    private Permissions permissions = Permissions.NONE;
    private long heapBytes;
    private long nonces;
    private int ticks;

    /** True once this stream has seen a local state that was recent enough. */
    private boolean hadFreshState;

    XdsStream(XdsServer server, XdsCall call, AuthorizedStream access, XdsClientInfo client) {
        this.server = server;
        this.call = call;
        this.access = access;
        this.client = client;
        this.wildcard = new XdsWildcard(client, server.maxServices, server.counters(), server.pushes);
        this.watches = new XdsConsumerWatches(server.mirrors, client);
    }

    /** Applies a request, or throws the error with which the stream must be closed. */
    void onRequest(XdsRequest request) {
        AuthorizedReadView from = authorize();

        if (!request.repeatsNames()) {
            nameBytes.put(request.type(), XdsSubscription.estimatedBytes(request.names()));
        }
        XdsSubscription subscription = subscriptions.computeIfAbsent(request.type(), this::newSubscription);
        boolean added = subscription.onRequest(request);
        long previousBytes = heapBytes;
        reserveHeap();
        if (request.type() == XdsResourceType.ENDPOINTS) {
            resumeWildcard(subscription.names());
            if (!request.repeatsNames() && wildcard.updateStaticClusters(subscription.names())) {
                Optional.ofNullable(subscriptions.get(XdsResourceType.ROUTES))
                        .filter(XdsStream::isWildcard)
                        .ifPresent(XdsSubscription::invalidate);
            }
        }
        server.mirrors
                .findTooOld(from)
                .filter(tooOld -> !listsServices() && !hasReadableName(from))
                .ifPresent(tooOld -> {
                    throw tooOld;
                });
        if (added) {
            trackMissingPermissions(from);
        }
        // Skips acknowledgements, which repeat all names. A removed name shows in the reserved heap.
        if (added || heapBytes != previousBytes || watches.hasWildcard() != listsServices()) {
            recordWatches(from);
        }
    }

    /** Sends the next response of a subscription, if the client can receive one. */
    void push(XdsSubscription subscription) {
        call.run(() -> {
            AuthorizedReadView from = authorize();
            if (!subscription.canSend() || !call.isReady()) {
                return;
            }
            Optional<XdsResponse> response = subscription.nextResponse(from);
            if (response.isEmpty()) {
                call.releaseUnusedMemory();
                subscription.schedule();
            } else if (call.tryReserve(response.get().size())) {
                send(subscription, response.get());
            }
        });
    }

    /** Queues the pushes that waited for the client or for response memory. */
    void resume() {
        subscriptions.values().forEach(XdsSubscription::schedule);
    }

    /** Returns true if no response can be sent before the next request or change. */
    boolean isIdle() {
        return !wildcard.isWaiting() && subscriptions.values().stream().noneMatch(XdsSubscription::canSend);
    }

    /** Called once a second. Throws the error with which the stream must be closed. */
    void tick() {
        AuthorizedReadView from = authorize();
        if (++ticks % TRACK_INTERVAL_TICKS == 0) {
            trackMissingPermissions(from);
        }
        if (ticks == WILDCARD_WAIT_TICKS) {
            resumeWildcard(Stream.empty());
        }
    }

    /**
     * Returns the current view, and queues pushes if the caller's permissions have changed. Throws the error with which the stream must be
     * closed. Clients keep their resources when a stream closes, so those of a revoked caller are withdrawn first.
     */
    AuthorizedReadView authorize() {
        AuthorizedReadView from = access.read();
        checkStaleness(from);
        server.follower.checkLinks(from);
        Permissions before = permissions;
        permissions = from.permissions();
        if (!permissions.allowsSameAs(before)) {
            recordWatches(from);
            invalidate();
        }
        access.findRevocation(from).ifPresent(revoked -> {
            subscriptions.values().stream()
                    .filter(subscription -> subscription.findPendingFlow().isPresent())
                    .forEach(subscription ->
                            subscription.nextResponse(from).ifPresent(response -> send(subscription, response)));
            throw revoked;
        });
        return from;
    }

    void close() {
        subscriptions.values().forEach(XdsSubscription::close);
        subscriptions.values().forEach(pushes()::remove);
        subscriptions.clear();
        server.resizeSubscriptions(heapBytes, 0);
        watches.close();
        access.close();
    }

    /** Sends the endpoints of some of a wildcard's clusters again, if the client subscribes to them. */
    void resendEndpoints(Set<String> clusters) {
        if (subscriptions.get(XdsResourceType.ENDPOINTS) instanceof XdsEndpointSubscription endpoints) {
            endpoints.resend(clusters.stream().map(client.envoy()::endpointsOf).collect(Collectors.toSet()));
        }
    }

    /** Returns the message for a service that the caller may not discover. */
    String denial(ServiceKey service) {
        return String.valueOf(access.denial(service).getMessage());
    }

    /** Returns true if this stream will be closed within seconds, unless the node reaches a quorum. */
    boolean mayMoveSoon() {
        return !hadFreshState;
    }

    XdsClientInfo client() {
        return client;
    }

    XdsWildcard wildcard() {
        return wildcard;
    }

    XdsCounters counters() {
        return server.counters();
    }

    XdsChangeNotifier changes() {
        return server.changes;
    }

    XdsMirrorReader mirrors() {
        return server.mirrors;
    }

    XdsResourceCache resources() {
        return server.resources;
    }

    FairPushQueue pushes() {
        return server.pushes;
    }

    private XdsSubscription newSubscription(XdsResourceType type) {
        return switch (type) {
            case LISTENER, ROUTES -> new XdsConfigSubscription(this, type);
            case CLUSTER ->
                client.library() == XdsClientInfo.Library.GRPC_JAVA
                        ? new JavaClusterSubscription(this)
                        : new XdsConfigSubscription(this, type);
            case ENDPOINTS -> new XdsEndpointSubscription(this);
        };
    }

    private void checkStaleness(AuthorizedReadView from) {
        Optional<NotFreshEnoughException> tooOld = server.mirrors.findTooOld(from);
        if (tooOld.isPresent() && (hadFreshState || ticks >= STALE_STREAM_TICKS)) {
            throw tooOld.get();
        }
        if (tooOld.isEmpty() && !hadFreshState) {
            hadFreshState = true;
            invalidate();
        }
    }

    private boolean hasReadableName(AuthorizedReadView from) {
        return subscriptions.values().stream()
                .flatMap(XdsSubscription::names)
                .anyMatch(name -> server.mirrors.sourceOf(name, from) instanceof XdsEndpointSource.Readable);
    }

    private void resumeWildcard(Stream<XdsResourceName> endpoints) {
        if (wildcard.isWaiting()) {
            invalidate();
        }
        wildcard.resume(endpoints);
    }

    private void invalidate() {
        subscriptions.values().forEach(XdsSubscription::invalidate);
    }

    private boolean listsServices() {
        return subscriptions.values().stream().anyMatch(XdsStream::isWildcard);
    }

    private static boolean isWildcard(XdsSubscription subscription) {
        return subscription instanceof XdsConfigSubscription config && config.listsServices();
    }

    private void reserveHeap() {
        long wanted = nameBytes.values().stream().mapToLong(Long::longValue).sum()
                + (listsServices() ? wildcard.estimatedBytes() : 0);
        server.resizeSubscriptions(heapBytes, wanted);
        heapBytes = wanted;
    }

    private void send(XdsSubscription subscription, XdsResponse response) {
        String nonce = Long.toString(++nonces);
        ByteString encoded = response.encode(nonce);
        counters().onResponse(encoded.size());
        pushes().charge(encoded.size());
        call.send(encoded);
        subscription.onSent(nonce);
        response.markSent();
    }

    private void recordWatches(AuthorizedReadView from) {
        watches.update(
                from,
                Stream.ofNullable(subscriptions.get(XdsResourceType.ENDPOINTS)).flatMap(XdsSubscription::names),
                listsServices());
    }

    private void trackMissingPermissions(AuthorizedReadView from) {
        access.trackMissing(
                from,
                subscriptions.values().stream()
                        .flatMap(XdsSubscription::names)
                        .map(XdsResourceName::service)
                        .collect(Collectors.toSet()));
    }
}
