package io.serviceregistry.node.protocol.grpc.service;

import io.grpc.stub.StreamObserver;
import io.serviceregistry.node.api.message.RequestFields;
import io.serviceregistry.node.api.message.ResponseHeaderMapper;
import io.serviceregistry.node.api.message.SessionMapper;
import io.serviceregistry.node.api.operation.LockOperations;
import io.serviceregistry.node.api.validation.FieldValidator;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.lock.LockClaim;
import io.serviceregistry.node.core.lock.SessionSpec;
import io.serviceregistry.node.protocol.grpc.CallerContext;
import io.serviceregistry.node.protocol.grpc.UnaryResponder;
import io.serviceregistry.proto.v1.AcquireLockRequest;
import io.serviceregistry.proto.v1.AcquireLockResponse;
import io.serviceregistry.proto.v1.CloseSessionRequest;
import io.serviceregistry.proto.v1.CloseSessionResponse;
import io.serviceregistry.proto.v1.GetLockRequest;
import io.serviceregistry.proto.v1.GetLockResponse;
import io.serviceregistry.proto.v1.HeldLock;
import io.serviceregistry.proto.v1.ListLocksRequest;
import io.serviceregistry.proto.v1.ListLocksResponse;
import io.serviceregistry.proto.v1.ListSessionsRequest;
import io.serviceregistry.proto.v1.ListSessionsResponse;
import io.serviceregistry.proto.v1.LockServiceGrpc;
import io.serviceregistry.proto.v1.OpenSessionRequest;
import io.serviceregistry.proto.v1.OpenSessionResponse;
import io.serviceregistry.proto.v1.ReleaseLockRequest;
import io.serviceregistry.proto.v1.ReleaseLockResponse;
import io.serviceregistry.proto.v1.ResumeLocksRequest;
import io.serviceregistry.proto.v1.ResumeLocksResponse;
import io.serviceregistry.proto.v1.WatchLockRequest;
import io.serviceregistry.proto.v1.WatchLockResponse;
import java.time.Duration;

/** Serves the gRPC {@code LockService} by calling {@link LockOperations}. */
final class LockGrpcService extends LockServiceGrpc.LockServiceImplBase {
    private static final long DEFAULT_TTL_MILLIS = 15_000;
    private static final long MIN_TTL_MILLIS = 1_000;
    private static final long MAX_TTL_MILLIS = 86_400_000;

    private final LockOperations locks;
    private final ResponseHeaderMapper headers;

    LockGrpcService(LockOperations locks, ResponseHeaderMapper headers) {
        this.locks = locks;
        this.headers = headers;
    }

    @Override
    public void openSession(OpenSessionRequest request, StreamObserver<OpenSessionResponse> observer) {
        long ttlMillis = request.getTtlMillis() == 0 ? DEFAULT_TTL_MILLIS : request.getTtlMillis();
        SessionSpec spec = SessionSpec.of(new QualifiedName(request.getNamespace(), request.getName()), ttlMillis);
        UnaryResponder.write(
                observer,
                caller -> {
                    FieldValidator.number("ttl_millis", ttlMillis, MIN_TTL_MILLIS, MAX_TTL_MILLIS);
                    return locks.openSession(
                            caller, RequestFields.requestId(request.hasRequestId(), request.getRequestId()), spec);
                },
                opened -> OpenSessionResponse.newBuilder()
                        .setHeader(headers.of(opened.position()))
                        .setSession(SessionMapper.session(opened.sessionId(), spec))
                        .build());
    }

    @Override
    public void closeSession(CloseSessionRequest request, StreamObserver<CloseSessionResponse> observer) {
        UnaryResponder.write(
                observer,
                caller -> locks.closeSession(
                        caller,
                        RequestFields.requestId(request.hasRequestId(), request.getRequestId()),
                        request.getNamespace(),
                        request.getSessionId(),
                        request.getIfEtag()),
                position -> CloseSessionResponse.newBuilder()
                        .setHeader(headers.of(position))
                        .build());
    }

    @Override
    public void listSessions(ListSessionsRequest request, StreamObserver<ListSessionsResponse> observer) {
        UnaryResponder.read(
                observer,
                caller -> locks.sessions(
                        caller,
                        new QualifiedName(request.getNamespace(), request.getPrefix()),
                        request.getSessionId(),
                        Integer.toUnsignedLong(request.getPageSize()),
                        request.getPageToken(),
                        RequestFields.read(request.getRead())),
                page -> ListSessionsResponse.newBuilder()
                        .setHeader(headers.of(page.from()))
                        .addAllSessions(SessionMapper.sessions(page, request))
                        .setNextPageToken(page.nextPageToken())
                        .build());
    }

    @Override
    public void acquireLock(AcquireLockRequest request, StreamObserver<AcquireLockResponse> observer) {
        UnaryResponder.write(
                observer,
                caller -> locks.acquire(
                        caller,
                        RequestFields.requestId(request.hasRequestId(), request.getRequestId()),
                        new QualifiedName(request.getNamespace(), request.getName()),
                        request.getSessionId(),
                        request.getValue(),
                        request.getWaitMillis() == 0
                                ? Duration.ZERO
                                : GrpcRequestMapper.longPollWait(request.getWaitMillis()),
                        CallerContext.cancellation()),
                result -> AcquireLockResponse.newBuilder()
                        .setHeader(headers.of(result.position()))
                        .setAcquired(result.token() != 0)
                        .setToken(result.token())
                        .build());
    }

    @Override
    public void resumeLocks(ResumeLocksRequest request, StreamObserver<ResumeLocksResponse> observer) {
        UnaryResponder.write(
                observer,
                caller -> locks.resume(
                        caller,
                        RequestFields.requestId(request.hasRequestId(), request.getRequestId()),
                        request.getSkipWait(),
                        request.getSkipRemotes(),
                        request.getReclaimNamespace()),
                resumed -> ResumeLocksResponse.newBuilder()
                        .setHeader(headers.of(resumed.position()))
                        .setUnchanged(resumed.unchanged())
                        .build());
    }

    @Override
    public void releaseLock(ReleaseLockRequest request, StreamObserver<ReleaseLockResponse> observer) {
        UnaryResponder.write(
                observer,
                caller -> locks.release(
                        caller,
                        RequestFields.requestId(request.hasRequestId(), request.getRequestId()),
                        new QualifiedName(request.getNamespace(), request.getName()),
                        request.getSessionId()),
                position -> ReleaseLockResponse.newBuilder()
                        .setHeader(headers.of(position))
                        .build());
    }

    @Override
    public void getLock(GetLockRequest request, StreamObserver<GetLockResponse> observer) {
        UnaryResponder.read(
                observer,
                caller -> locks.holder(
                        caller,
                        new QualifiedName(request.getNamespace(), request.getName()),
                        RequestFields.read(request.getRead())),
                result -> {
                    var response = GetLockResponse.newBuilder().setHeader(headers.of(result.from()));
                    result.holder().ifPresent(holder -> response.setLock(lock(result.from(), holder)));
                    return response.build();
                });
    }

    @Override
    public void watchLock(WatchLockRequest request, StreamObserver<WatchLockResponse> observer) {
        UnaryResponder.read(
                observer,
                caller -> locks.watch(
                        caller,
                        new QualifiedName(request.getNamespace(), request.getName()),
                        request.getKnownRevision(),
                        GrpcRequestMapper.longPollWait(request.getWaitMillis()),
                        CallerContext.cancellation()),
                result -> {
                    var response = WatchLockResponse.newBuilder().setHeader(headers.of(result.from()));
                    result.holder().ifPresent(holder -> response.setLock(lock(result.from(), holder)));
                    return response.build();
                });
    }

    @Override
    public void listLocks(ListLocksRequest request, StreamObserver<ListLocksResponse> observer) {
        UnaryResponder.read(
                observer,
                caller -> locks.locks(
                        caller,
                        new QualifiedName(request.getNamespace(), request.getPrefix()),
                        Integer.toUnsignedLong(request.getPageSize()),
                        request.getPageToken(),
                        RequestFields.read(request.getRead())),
                page -> ListLocksResponse.newBuilder()
                        .setHeader(headers.of(page.from()))
                        .addAllLocks(page.items().stream()
                                .map(holder -> lock(page.from(), holder))
                                .toList())
                        .setNextPageToken(page.nextPageToken())
                        .addAllSessions(SessionMapper.holders(page))
                        .build());
    }

    private static HeldLock lock(AuthorizedReadView from, LockClaim holder) {
        return HeldLock.newBuilder()
                .setName(holder.lock().name())
                .setSessionId(holder.sessionId())
                .setValue(holder.value())
                .setToken(holder.token())
                .setModifiedRevision(holder.modifiedRevision())
                .setAcquiredAtUnixMillis(holder.grantedAtUnixMillis())
                .setWaiters(from.view().locks().queue(holder.lock()).size() - 1)
                .build();
    }
}
