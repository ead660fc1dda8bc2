package io.serviceregistry.client.internal.lock;

import io.grpc.MethodDescriptor;
import io.serviceregistry.client.internal.call.BlockingCalls;
import io.serviceregistry.client.lock.DistributedLock;
import io.serviceregistry.client.lock.LeaderElection;
import io.serviceregistry.client.lock.LockClient;
import io.serviceregistry.client.lock.LockHolder;
import io.serviceregistry.client.lock.LockSpec;
import io.serviceregistry.client.lock.LockWatch;
import io.serviceregistry.client.lock.RegistrySession;
import io.serviceregistry.client.lock.SessionSummary;
import io.serviceregistry.proto.v1.GetLockRequest;
import io.serviceregistry.proto.v1.GetLockResponse;
import io.serviceregistry.proto.v1.HeldLock;
import io.serviceregistry.proto.v1.ListLocksRequest;
import io.serviceregistry.proto.v1.ListLocksResponse;
import io.serviceregistry.proto.v1.ListSessionsRequest;
import io.serviceregistry.proto.v1.ListSessionsResponse;
import io.serviceregistry.proto.v1.LockServiceGrpc;
import io.serviceregistry.proto.v1.ResponseHeader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Implements {@link LockClient} with the RPCs of LockService. Has no state of its own. */
public final class RemoteLockClient implements LockClient {
    private static final int MAX_PAGE_SIZE = 1_000;

    private final CoordinationContext context;
    private final String namespace;

    public RemoteLockClient(CoordinationContext context, String namespace) {
        this.context = context;
        this.namespace = Objects.requireNonNull(namespace, "namespace");
    }

    @Override
    public DistributedLock acquire(LockSpec spec) {
        return tryAcquire(spec, LockAcquisition.UNLIMITED).orElseThrow();
    }

    @Override
    public Optional<DistributedLock> tryAcquire(LockSpec spec, Duration wait) {
        return new LockAcquisition(context, namespace, spec, wait, new CompletableFuture<>())
                .run()
                .map(lock -> lock);
    }

    @Override
    public LeaderElection campaign(LockSpec spec, LeaderElection.Listener listener) {
        context.requireOpen();
        return new CampaignLoop(context, namespace, spec, listener).start();
    }

    @Override
    public Optional<LockHolder> findHolder(String name) {
        return holder(getLock(name));
    }

    @Override
    public LockWatch watch(String name, LockWatch.Listener listener) {
        return new LockWatchLoop(context, namespace, name, getLock(name), listener).start();
    }

    @Override
    public List<LockHolder> listHolders(String prefix) {
        var request = ListLocksRequest.newBuilder()
                .setNamespace(namespace)
                .setPrefix(prefix)
                .setPageSize(MAX_PAGE_SIZE);
        List<LockHolder> holders = new ArrayList<>();
        do {
            ListLocksResponse page =
                    read(LockServiceGrpc.getListLocksMethod(), request.build(), ListLocksResponse::getHeader);
            page.getLocksList().forEach(lock -> holder(lock).ifPresent(holders::add));
            request.setPageToken(page.getNextPageToken());
        } while (!request.getPageToken().isEmpty());
        return List.copyOf(holders);
    }

    @Override
    public RegistrySession openSession(String name, Duration ttl) {
        context.requireOpen();
        LockSpec valid = LockSpec.of(name).withTtl(ttl);
        return context.sessions()
                .open(namespace, valid.name(), valid.ttl(), new CompletableFuture<>())
                .orElseThrow();
    }

    @Override
    public List<SessionSummary> listSessions() {
        var request = ListSessionsRequest.newBuilder().setNamespace(namespace).setPageSize(MAX_PAGE_SIZE);
        List<SessionSummary> sessions = new ArrayList<>();
        do {
            ListSessionsResponse page =
                    read(LockServiceGrpc.getListSessionsMethod(), request.build(), ListSessionsResponse::getHeader);
            page.getSessionsList()
                    .forEach(session -> sessions.add(new SessionSummary(
                            session.getId(), session.getName(), Duration.ofMillis(session.getTtlMillis()))));
            request.setPageToken(page.getNextPageToken());
        } while (!request.getPageToken().isEmpty());
        return List.copyOf(sessions);
    }

    @Override
    public void closeSession(long sessionId) {
        context.requireOpen();
        BlockingCalls.join(context.sessions().closeInRegistry(namespace, sessionId), true);
    }

    /** Converts a lock from a response, in which the default instance means that it is free. */
    static Optional<LockHolder> holder(HeldLock lock) {
        return lock.getToken() == 0
                ? Optional.empty()
                : Optional.of(new LockHolder(
                        lock.getName(), lock.getSessionId(), lock.getValue(), lock.getToken(), lock.getWaiters()));
    }

    private HeldLock getLock(String name) {
        GetLockRequest request = GetLockRequest.newBuilder()
                .setNamespace(namespace)
                .setName(name)
                .build();
        return read(LockServiceGrpc.getGetLockMethod(), request, GetLockResponse::getHeader)
                .getLock();
    }

    private <Q, R> R read(MethodDescriptor<Q, R> method, Q request, Function<R, ResponseHeader> header) {
        context.requireOpen();
        return BlockingCalls.join(
                context.router().call(namespace, calls -> calls.linearizableRead(method, request, header)), false);
    }
}
