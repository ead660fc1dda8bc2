package io.serviceregistry.node.protocol.grpc.service;

import io.grpc.stub.StreamObserver;
import io.serviceregistry.node.api.message.InstanceSpecProtoMapper;
import io.serviceregistry.node.api.message.RequestFields;
import io.serviceregistry.node.api.message.ResponseHeaderMapper;
import io.serviceregistry.node.api.validation.FieldValidator;
import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.ProtocolSpecificData;
import io.serviceregistry.node.protocol.common.ProtocolInstanceImporter;
import io.serviceregistry.node.protocol.grpc.UnaryResponder;
import io.serviceregistry.proto.v1.BackupImportServiceGrpc;
import io.serviceregistry.proto.v1.ImportInstanceRequest;
import io.serviceregistry.proto.v1.ImportInstanceResponse;
import io.serviceregistry.proto.v1.ProtocolInstance;

/** Serves the gRPC {@code BackupImportService} by calling a {@link ProtocolInstanceImporter}. */
final class BackupImportGrpcService extends BackupImportServiceGrpc.BackupImportServiceImplBase {

    private static final String SPEC_FIELD = "instance.spec";

    private final ProtocolInstanceImporter importer;
    private final ResponseHeaderMapper headers;

    BackupImportGrpcService(ProtocolInstanceImporter importer, ResponseHeaderMapper headers) {
        this.importer = importer;
        this.headers = headers;
    }

    @Override
    public void importInstance(ImportInstanceRequest request, StreamObserver<ImportInstanceResponse> observer) {
        if (request.getDryRun()) {
            UnaryResponder.read(
                    observer,
                    caller -> importer.preview(caller, spec(request)),
                    from -> stored(from, spec(request).key()));
            return;
        }
        UnaryResponder.write(
                observer,
                caller -> importer.register(
                        caller,
                        RequestFields.requestId(request.hasRequestId(), request.getRequestId()),
                        spec(request),
                        request.getIfLeaseId()),
                registered -> ImportInstanceResponse.newBuilder()
                        .setHeader(headers.of(registered.position()))
                        .setLeaseId(registered.leaseId())
                        .build());
    }

    private static InstanceSpec spec(ImportInstanceRequest request) {
        ProtocolInstance given = request.getInstance();
        return InstanceValidator.spec(SPEC_FIELD, InstanceSpecProtoMapper.fromSchema(SPEC_FIELD, given.getSpec()))
                .toBuilder()
                .origin(new ProtocolSpecificData(
                        given.getProtocol(),
                        FieldValidator.text(
                                ProtocolInstanceImporter.DOCUMENT_FIELD,
                                given.getDocument(),
                                ProtocolSpecificData.MAX_DOCUMENT_BYTES)))
                .build();
    }

    private ImportInstanceResponse stored(AuthorizedReadView from, InstanceKey key) {
        ImportInstanceResponse.Builder response =
                ImportInstanceResponse.newBuilder().setHeader(headers.of(from));
        from.view()
                .find(key)
                .map(InstanceView::instance)
                .ifPresent(stored -> response.setLeaseId(stored.leaseId())
                        .setStored(ProtocolInstance.newBuilder()
                                .setSpec(InstanceSpecProtoMapper.toSchema(
                                        stored.declaredSpec().withDeclaredTags()))
                                .setProtocol(stored.spec().origin().protocol())
                                .setDocument(stored.spec().origin().document())));
        return response.build();
    }
}
