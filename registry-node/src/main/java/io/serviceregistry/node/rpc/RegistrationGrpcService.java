package io.serviceregistry.node.rpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.node.door.Failures.Kind;
import io.serviceregistry.node.door.HeaderMapper;
import io.serviceregistry.node.service.AdmissionControl;
import io.serviceregistry.node.service.Registrations;
import io.serviceregistry.proto.v1.DeregisterRequest;
import io.serviceregistry.proto.v1.DeregisterResponse;
import io.serviceregistry.proto.v1.KeepAliveRequest;
import io.serviceregistry.proto.v1.KeepAliveResponse;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegisterResponse;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.RenewRequest;
import io.serviceregistry.proto.v1.RenewResponse;
import io.serviceregistry.proto.v1.ReportCheckRequest;
import io.serviceregistry.proto.v1.ReportCheckResponse;
import io.serviceregistry.proto.v1.UpdateRequest;
import io.serviceregistry.proto.v1.UpdateResponse;

/** Serves the gRPC {@code RegistrationService} by calling {@link Registrations}. */
public final class RegistrationGrpcService extends RegistrationServiceGrpc.RegistrationServiceImplBase {
    private final Registrations registrations;
    private final HeaderMapper headers;
    private final KeepAliveStreams streams = new KeepAliveStreams();

    /** Creates the service. Its renewal streams are closed when {@code admission} stops. */
    public RegistrationGrpcService(Registrations registrations, AdmissionControl admission, HeaderMapper headers) {
        this.registrations = registrations;
        admission.whenStopping(() -> streams.endAll(AdmissionControl.stopping()));
        this.headers = headers;
    }

    @Override
    public void register(RegisterRequest request, StreamObserver<RegisterResponse> observer) {
        UnaryCall.answer(
                observer,
                Kind.WRITE,
                () -> registrations.register(
                        Callers.current(),
                        request.hasRequestId() ? RequestMapper.request(request.getRequestId()) : null,
                        RequestMapper.instance(request),
                        RequestMapper.condition(request),
                        request.getPreviousLeaseId()),
                registered -> RegisterResponse.newBuilder()
                        .setHeader(headers.of(registered.position()))
                        .setLeaseId(registered.leaseId())
                        .setTtlMillis(registered.ttlMillis())
                        .build());
    }

    @Override
    public void renew(RenewRequest request, StreamObserver<RenewResponse> observer) {
        long[] leaseIds = RequestMapper.leaseIds(request.getLeaseIdsList());
        UnaryCall.answer(
                observer,
                Kind.WRITE,
                () -> registrations.renew(Callers.current(), leaseIds),
                renewed -> RenewResponse.newBuilder()
                        .setHeader(headers.of(renewed.position()))
                        .addAllRenewals(RenewalMapper.all(leaseIds, renewed))
                        .build());
    }

    @Override
    public StreamObserver<KeepAliveRequest> keepAlive(StreamObserver<KeepAliveResponse> observer) {
        return KeepAliveStream.open(
                (ServerCallStreamObserver<KeepAliveResponse>) observer, registrations, headers, streams);
    }

    @Override
    public void update(UpdateRequest request, StreamObserver<UpdateResponse> observer) {
        UnaryCall.answer(
                observer,
                Kind.WRITE,
                () -> registrations.update(
                        Callers.current(),
                        request.hasRequestId() ? RequestMapper.request(request.getRequestId()) : null,
                        RequestMapper.update(request)),
                updated -> UpdateResponse.newBuilder()
                        .setHeader(headers.of(updated.position()))
                        .setModifiedRevision(updated.modifiedRevision())
                        .build());
    }

    @Override
    public void reportCheck(ReportCheckRequest request, StreamObserver<ReportCheckResponse> observer) {
        UnaryCall.answer(
                observer,
                Kind.WRITE,
                () -> registrations.reportCheck(
                        Callers.current(),
                        request.hasRequestId() ? RequestMapper.request(request.getRequestId()) : null,
                        RequestMapper.report(request)),
                updated -> ReportCheckResponse.newBuilder()
                        .setHeader(headers.of(updated.position()))
                        .setModifiedRevision(updated.modifiedRevision())
                        .build());
    }

    @Override
    public void deregister(DeregisterRequest request, StreamObserver<DeregisterResponse> observer) {
        UnaryCall.answer(
                observer,
                Kind.WRITE,
                () -> registrations.deregister(
                        Callers.current(),
                        request.hasRequestId() ? RequestMapper.request(request.getRequestId()) : null,
                        RequestMapper.key("key", request.hasKey(), request.getKey()),
                        request.getLeaseId()),
                position -> DeregisterResponse.newBuilder()
                        .setHeader(headers.of(position))
                        .build());
    }
}
