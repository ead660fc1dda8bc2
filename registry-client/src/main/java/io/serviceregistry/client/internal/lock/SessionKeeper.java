package io.serviceregistry.client.internal.lock;

import io.serviceregistry.client.ErrorDetails;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.Outcome;
import io.serviceregistry.client.UnavailableException;
import io.serviceregistry.client.internal.call.BlockingCalls;
import io.serviceregistry.client.internal.call.ClusterIdentity;
import io.serviceregistry.client.internal.call.RegistryRpcs;
import io.serviceregistry.client.internal.concurrent.SerialScheduler;
import io.serviceregistry.client.internal.lease.LeaseRenewer;
import io.serviceregistry.client.internal.route.ClusterConnection;
import io.serviceregistry.client.internal.route.HomeRouter;
import io.serviceregistry.proto.v1.CloseSessionRequest;
import io.serviceregistry.proto.v1.CloseSessionResponse;
import io.serviceregistry.proto.v1.LockServiceGrpc;
import io.serviceregistry.proto.v1.OpenSessionRequest;
import io.serviceregistry.proto.v1.OpenSessionResponse;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/** Opens the sessions of one client, has them renewed, and closes them when the client is closed. Thread-safe. */
public final class SessionKeeper {
    /** Maximum number of sessions opened for one request. The first is often slow because it has to connect. */
    private static final int MAX_SLOW_OPENS = 3;

    private static final String CLIENT_CLOSED = "the client was closed";

    private final HomeRouter router;
    private final SerialScheduler scheduler;

    private final Executor callbacks;
    private final Duration closeTimeout;
    private final Map<RenewedSession, Opened> sessions = new ConcurrentHashMap<>();
    private volatile boolean closed;

    /** A session, and the cluster in which its id is valid. */
    private record Opened(String namespace, ClusterConnection cluster, OpenSessionResponse response) {
        CompletableFuture<?> close() {
            return closeIn(cluster.calls(), namespace, response.getSession().getId(), "");
        }
    }

    public SessionKeeper(HomeRouter router, SerialScheduler scheduler, Executor callbacks, Duration closeTimeout) {
        this.router = router;
        this.scheduler = scheduler;

        this.callbacks = callbacks;
        this.closeTimeout = closeTimeout;
    }

    /** Reports the loss of all sessions, and closes each when its listeners have returned. */
    public CompletableFuture<Void> closeAll() {
        closed = true;
        return CompletableFuture.allOf(sessions.keySet().stream()
                .map(session -> loseAndClose(session, CLIENT_CLOSED))
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Ends the sessions whose namespace has moved, because other clients can acquire their locks in the new home. */
    public void refreshHomes() {
        sessions.forEach((session, opened) -> {
            if (!router.homeOf(opened.namespace()).equals(opened.cluster())) {
                var unused = loseAndClose(session, "its namespace has moved to another cluster");
            }
        });
    }

    /** Opens a session, or returns empty once {@code cancelled} completes. A session that opens after the wait has ended is closed. */
    Optional<RenewedSession> open(String namespace, String name, Duration ttl, CompletableFuture<?> cancelled) {
        var request = OpenSessionRequest.newBuilder()
                .setNamespace(namespace)
                .setName(name)
                .setTtlMillis(ttl.toMillis());
        for (int attempt = 0; attempt < MAX_SLOW_OPENS; attempt++) {
            long sentNanos = nowNanos();
            CompletableFuture<Opened> call = router.callInCluster(
                    namespace,
                    (cluster, calls) -> calls.writeWithId(
                                    LockServiceGrpc.getOpenSessionMethod(),
                                    id -> request.setRequestId(id).build(),
                                    OpenSessionResponse::getHeader)
                            .thenApply(response -> new Opened(namespace, cluster, response)));
            boolean used = false;
            try {
                Optional<Opened> response = BlockingCalls.joinUnless(call, cancelled);
                // The TTL counts from the sending, so a slow response may leave too little time for the first renewal.
                if (response.isEmpty() || nowNanos() - sentNanos < ttl.toNanos() / 2) {
                    used = response.isPresent();
                    return response.map(opened -> keep(opened, sentNanos));
                }
            } finally {
                if (!used) {
                    var unused = call.thenCompose(Opened::close);
                }
            }
        }
        throw new UnavailableException(
                "OpenSession: the registry takes more than half of the TTL to respond; use a longer TTL",
                new ErrorDetails(ErrorReason.DEADLINE_PASSED, Outcome.NOT_APPLIED, true, Map.of()),
                null);
    }

    /** Closes any session under a second client id, so that its locks wait for their holder even if that is this client. */
    CompletableFuture<CloseSessionResponse> closeInRegistry(String namespace, long sessionId) {
        return router.call(namespace, calls -> closeIn(calls, namespace, sessionId, "/other"));
    }

    private static CompletableFuture<CloseSessionResponse> closeIn(
            RegistryRpcs calls, String namespace, long sessionId, String clientIdSuffix) {
        var request = CloseSessionRequest.newBuilder().setNamespace(namespace).setSessionId(sessionId);
        return calls.writeWithId(
                LockServiceGrpc.getCloseSessionMethod(),
                id -> request.setRequestId(id.toBuilder().setClientId(id.getClientId() + clientIdSuffix))
                        .build(),
                CloseSessionResponse::getHeader);
    }

    long nowNanos() {
        return scheduler.nowNanos();
    }

    private RenewedSession keep(Opened origin, long sentNanos) {
        OpenSessionResponse opened = origin.response();
        LeaseRenewer renewer = origin.cluster().registrations().renewer();
        long id = opened.getSession().getId();
        RenewedSession session = new RenewedSession(
                id,
                Duration.ofMillis(opened.getSession().getTtlMillis()),
                sentNanos,
                new RenewedSession.Environment(scheduler, renewer, callbacks, closeTimeout),
                origin::close);
        sessions.put(session, origin);
        var unused = session.finished().thenRun(() -> sessions.remove(session));
        session.start(ClusterIdentity.of(opened.getHeader()));
        if (closed) {
            unused = loseAndClose(session, CLIENT_CLOSED);
        }
        return session;
    }

    private CompletableFuture<Void> loseAndClose(RenewedSession session, String cause) {
        session.lose(cause, false);
        return session.finished().thenCompose(done -> session.closeAsync());
    }
}
