package io.serviceregistry.node.protocol.grpc.service;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.node.api.message.RequestFields;
import io.serviceregistry.node.api.message.ResponseHeaderMapper;
import io.serviceregistry.node.api.operation.AdmissionControl;
import io.serviceregistry.node.api.operation.RegistrationOperations;
import io.serviceregistry.node.core.catalog.command.DeregisterInstance;
import io.serviceregistry.node.protocol.grpc.UnaryResponder;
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

/** Serves the gRPC {@code RegistrationService} by calling {@link RegistrationOperations}. */
public final class RegistrationGrpcService extends RegistrationServiceGrpc.RegistrationServiceImplBase {
    private final RegistrationOperations registrations;
    private final ResponseHeaderMapper headers;
    private final KeepAliveStream.BookmarkSource bookmarks;
    private final OpenKeepAliveStreams streams = new OpenKeepAliveStreams();

    /** Creates the service. Its renewal streams are closed when {@code admission} stops. */
    RegistrationGrpcService(
            RegistrationOperations registrations,
            AdmissionControl admission,
            ResponseHeaderMapper headers,
            KeepAliveStream.BookmarkSource bookmarks) {
        this.registrations = registrations;
        admission.whenStopping(() -> streams.closeAll(AdmissionControl.stopping()));
        this.headers = headers;
        this.bookmarks = bookmarks;
    }

    @Override
    public void register(RegisterRequest request, StreamObserver<RegisterResponse> observer) {
        UnaryResponder.write(
                observer,
                caller -> registrations.register(
                        caller,
                        RequestFields.requestId(request.hasRequestId(), request.getRequestId()),
                        GrpcRequestMapper.instance(request),
                        GrpcRequestMapper.condition(request),
                        request.getPreviousLeaseId()),
                registered -> RegisterResponse.newBuilder()
                        .setHeader(headers.of(registered.position()))
                        .setLeaseId(registered.leaseId())
                        .setTtlMillis(registered.ttlMillis())
                        .addAllExclusiveTags(request.getInstance().getExclusiveTagsList())
                        .build());
    }

    @Override
    public void renew(RenewRequest request, StreamObserver<RenewResponse> observer) {
        long[] leaseIds = GrpcRequestMapper.leaseIds(request.getLeaseIdsList());
        UnaryResponder.renewal(
                observer,
                caller -> registrations.renew(caller, leaseIds),
                renewed -> RenewResponse.newBuilder()
                        .setHeader(headers.of(renewed.position()))
                        .addAllRenewals(RenewalMapper.all(leaseIds, renewed))
                        .build());
    }

    @Override
    public StreamObserver<KeepAliveRequest> keepAlive(StreamObserver<KeepAliveResponse> observer) {
        return KeepAliveStream.open(
                (ServerCallStreamObserver<KeepAliveResponse>) observer, registrations, headers, bookmarks, streams);
    }

    @Override
    public void update(UpdateRequest request, StreamObserver<UpdateResponse> observer) {
        UnaryResponder.write(
                observer,
                caller -> registrations.update(
                        caller,
                        RequestFields.requestId(request.hasRequestId(), request.getRequestId()),
                        GrpcRequestMapper.update(request)),
                updated -> UpdateResponse.newBuilder()
                        .setHeader(headers.of(updated.position()))
                        .setModifiedRevision(updated.modifiedRevision())
                        .build());
    }

    @Override
    public void reportCheck(ReportCheckRequest request, StreamObserver<ReportCheckResponse> observer) {
        UnaryResponder.write(
                observer,
                caller -> registrations.reportCheck(
                        caller,
                        RequestFields.requestId(request.hasRequestId(), request.getRequestId()),
                        GrpcRequestMapper.report(request)),
                updated -> ReportCheckResponse.newBuilder()
                        .setHeader(headers.of(updated.position()))
                        .setModifiedRevision(updated.modifiedRevision())
                        .build());
    }

    @Override
    public void deregister(DeregisterRequest request, StreamObserver<DeregisterResponse> observer) {
        UnaryResponder.write(
                observer,
                caller -> registrations.deregister(
                        caller,
                        RequestFields.requestId(request.hasRequestId(), request.getRequestId()),
                        new DeregisterInstance(
                                RequestFields.key("key", request.hasKey(), request.getKey()),
                                request.getLeaseId(),
                                request.getReason(),
                                request.getCrashed())),
                done -> DeregisterResponse.newBuilder()
                        .setHeader(headers.of(done.position()))
                        .setReasonRecorded(done.reasonRecorded())
                        .build());
    }
}
