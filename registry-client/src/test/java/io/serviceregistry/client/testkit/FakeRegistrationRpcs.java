package io.serviceregistry.client.testkit;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.internal.call.AttemptFailure;
import io.serviceregistry.client.internal.call.CallRetrySafety;
import io.serviceregistry.client.internal.call.GrpcExceptionMapper;
import io.serviceregistry.client.internal.call.RegistrationRpcs;
import io.serviceregistry.client.internal.call.RequestIdAllocator;
import io.serviceregistry.proto.v1.DeregisterRequest;
import io.serviceregistry.proto.v1.DeregisterResponse;
import io.serviceregistry.proto.v1.GetInstanceRequest;
import io.serviceregistry.proto.v1.GetInstanceResponse;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegisterResponse;
import io.serviceregistry.proto.v1.RequestId;
import io.serviceregistry.proto.v1.ResponseHeader;
import io.serviceregistry.proto.v1.UpdateRequest;
import io.serviceregistry.proto.v1.UpdateResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A fake registry for registration RPCs, in virtual time. By default it grants lease ids from 1 at revisions from 101. A script that
 * returns a StatusRuntimeException fails the call with the corresponding client exception.
 */
public final class FakeRegistrationRpcs implements RegistrationRpcs {

    private final ManualScheduler scheduler;
    private final RequestIdAllocator ids = new RequestIdAllocator();
    private final List<Object> sent = new ArrayList<>();
    private long lastLeaseId;
    private Duration delay = Duration.ofMillis(5);
    private Function<RegisterRequest, Object> onRegister = this::grant;
    private Function<UpdateRequest, Object> onUpdate = request -> UpdateResponse.getDefaultInstance();
    private Function<DeregisterRequest, Object> onDeregister = request -> DeregisterResponse.getDefaultInstance();
    private Function<GetInstanceRequest, Object> onGet =
            request -> TestResponses.notApplied(Status.Code.NOT_FOUND, "INSTANCE_NOT_FOUND");

    public FakeRegistrationRpcs(ManualScheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** Sets the script for Register requests. */
    public void onRegister(Function<RegisterRequest, Object> reply) {
        onRegister = reply;
    }

    /** Sets the script for Update requests. */
    public void onUpdate(Function<UpdateRequest, Object> reply) {
        onUpdate = reply;
    }

    /** Sets the script for Deregister requests. */
    public void onDeregister(Function<DeregisterRequest, Object> reply) {
        onDeregister = reply;
    }

    /** Sets the script for GetInstance requests. */
    public void onGet(Function<GetInstanceRequest, Object> reply) {
        onGet = reply;
    }

    /** Sets the latency of all later calls. */
    public void delay(Duration delay) {
        this.delay = delay;
    }

    /** Grants the next lease. */
    public RegisterResponse grant(RegisterRequest request) {
        lastLeaseId++;
        return RegisterResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder().setRevision(100 + lastLeaseId))
                .setLeaseId(lastLeaseId)
                .setTtlMillis(request.getInstance().getLease().getTtlMillis())
                .build();
    }

    /** Returns the requests of the given type that were sent so far. */
    public <T> List<T> sent(Class<T> type) {
        return sent.stream().filter(type::isInstance).map(type::cast).toList();
    }

    /** Returns the number of request ids that have not been released. */
    public int pendingIds() {
        return ids.pendingCount();
    }

    @Override
    public CompletableFuture<RequestId> nextId() {
        return CompletableFuture.completedFuture(ids.next(5_000));
    }

    @Override
    public void releaseId(RequestId id) {
        ids.release(id);
    }

    @Override
    public CompletableFuture<RegisterResponse> registerAs(RegisterRequest request) {
        return reply(request, onRegister, RegisterResponse.class, CallRetrySafety.REPEATABLE_WRITE);
    }

    @Override
    public CompletableFuture<UpdateResponse> updateAs(UpdateRequest request) {
        return reply(request, onUpdate, UpdateResponse.class, CallRetrySafety.REPEATABLE_WRITE);
    }

    @Override
    public CompletableFuture<DeregisterResponse> deregister(DeregisterRequest.Builder request) {
        return reply(request.build(), onDeregister, DeregisterResponse.class, CallRetrySafety.REPEATABLE_WRITE);
    }

    @Override
    public CompletableFuture<GetInstanceResponse> getInstance(GetInstanceRequest request) {
        return reply(request, onGet, GetInstanceResponse.class, CallRetrySafety.READ);
    }

    @Override
    public Optional<RegistryException> lastFailure() {
        return Optional.empty();
    }

    private <Q, R> CompletableFuture<R> reply(
            Q request, Function<Q, Object> script, Class<R> type, CallRetrySafety kind) {
        sent.add(request);
        CompletableFuture<R> future = new CompletableFuture<>();
        scheduler.schedule(delay.toNanos(), () -> {
            Object reply = script.apply(request);
            if (reply instanceof StatusRuntimeException error) {
                AttemptFailure failure = new AttemptFailure(error.getStatus(), error.getTrailers(), true);
                future.completeExceptionally(GrpcExceptionMapper.toException(failure, kind, "call"));
            } else {
                future.complete(type.cast(reply));
            }
        });
        return future;
    }
}
