package io.serviceregistry.node.protocol.grpc.service;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.message.RequestFields;
import io.serviceregistry.node.api.message.ResponseHeaderMapper;
import io.serviceregistry.node.api.operation.KeyValueOperations;
import io.serviceregistry.node.api.validation.FieldValidator;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.kv.ByteValue;
import io.serviceregistry.node.core.kv.KeyOperation;
import io.serviceregistry.node.core.kv.KeyValue;
import io.serviceregistry.node.protocol.grpc.CallerContext;
import io.serviceregistry.node.protocol.grpc.UnaryResponder;
import io.serviceregistry.proto.v1.DeleteKeyRequest;
import io.serviceregistry.proto.v1.DeleteKeyResponse;
import io.serviceregistry.proto.v1.DescribeKeyStoreRequest;
import io.serviceregistry.proto.v1.DescribeKeyStoreResponse;
import io.serviceregistry.proto.v1.GetKeyRequest;
import io.serviceregistry.proto.v1.GetKeyResponse;
import io.serviceregistry.proto.v1.KeyCondition;
import io.serviceregistry.proto.v1.KeyEntry;
import io.serviceregistry.proto.v1.KeyValueServiceGrpc;
import io.serviceregistry.proto.v1.ListKeysRequest;
import io.serviceregistry.proto.v1.ListKeysResponse;
import io.serviceregistry.proto.v1.PutKeyRequest;
import io.serviceregistry.proto.v1.PutKeyResponse;
import io.serviceregistry.proto.v1.ResponseHeader;
import io.serviceregistry.proto.v1.TransactRequest;
import io.serviceregistry.proto.v1.TransactResponse;
import io.serviceregistry.proto.v1.WatchKeysRequest;
import io.serviceregistry.proto.v1.WatchKeysResponse;
import java.util.ArrayList;
import java.util.List;

/** Serves the gRPC {@code KeyValueService} by calling {@link KeyValueOperations}. */
final class KeyValueGrpcService extends KeyValueServiceGrpc.KeyValueServiceImplBase {
    private static final int MAX_OPERATIONS = 64;

    private final KeyValueOperations keys;
    private final ResponseHeaderMapper headers;

    KeyValueGrpcService(KeyValueOperations keys, ResponseHeaderMapper headers) {
        this.keys = keys;
        this.headers = headers;
    }

    @Override
    public void getKey(GetKeyRequest request, StreamObserver<GetKeyResponse> observer) {
        UnaryResponder.readSized(
                observer,
                caller -> keys.get(
                        caller,
                        new QualifiedName(request.getNamespace(), request.getKey()),
                        RequestFields.read(request.getRead()),
                        null),
                result -> size(result.entry().stream().toList(), false),
                result -> {
                    var response = GetKeyResponse.newBuilder()
                            .setHeader(headers.of(result.from()))
                            .setRevision(result.from().view().keys().revision());
                    result.entry().ifPresent(entry -> response.setEntry(entry(entry, false)));
                    return response.build();
                });
    }

    @Override
    public void listKeys(ListKeysRequest request, StreamObserver<ListKeysResponse> observer) {
        boolean keysOnly = request.getKeysOnly();
        UnaryResponder.readSized(
                observer,
                caller -> keys.list(
                        caller,
                        new QualifiedName(request.getNamespace(), request.getPrefix()),
                        keysOnly,
                        Integer.toUnsignedLong(request.getPageSize()),
                        request.getPageToken(),
                        RequestFields.read(request.getRead())),
                page -> size(page.items(), keysOnly),
                page -> ListKeysResponse.newBuilder()
                        .setHeader(taggedHeader(page.from(), request.getNamespace(), request.getPrefix()))
                        .addAllEntries(entries(page.items(), keysOnly))
                        .setRevision(page.from().view().keys().revision())
                        .setNextPageToken(page.nextPageToken())
                        .build());
    }

    @Override
    public void watchKeys(WatchKeysRequest request, StreamObserver<WatchKeysResponse> observer) {
        UnaryResponder.readSized(
                observer,
                caller -> keys.watch(
                        caller,
                        new QualifiedName(request.getNamespace(), request.getPrefix()),
                        request.getAfterRevision(),
                        GrpcRequestMapper.longPollWait(request.getWaitMillis()),
                        CallerContext.cancellation()),
                changes -> size(changes.written(), false)
                        + changes.deleted().stream().mapToLong(String::length).sum(),
                changes -> WatchKeysResponse.newBuilder()
                        .setHeader(taggedHeader(changes.from(), request.getNamespace(), request.getPrefix()))
                        .addAllWritten(entries(changes.written(), false))
                        .addAllDeleted(changes.deleted())
                        .setRevision(changes.revision())
                        .setResync(changes.resync())
                        .build());
    }

    @Override
    public void describeKeyStore(DescribeKeyStoreRequest request, StreamObserver<DescribeKeyStoreResponse> observer) {
        UnaryResponder.readSized(
                observer,
                caller ->
                        keys.namespaces(caller, Integer.toUnsignedLong(request.getPageSize()), request.getPageToken()),
                page -> page.items().stream().mapToLong(String::length).sum(),
                page -> DescribeKeyStoreResponse.newBuilder()
                        .setHeader(headers.of(page.from()))
                        .setMaxValueBytes(
                                page.from().view().keys().scalars().limits().maxValueBytes())
                        .addAllNamespaces(page.items())
                        .setNextPageToken(page.nextPageToken())
                        .build());
    }

    @Override
    public void putKey(PutKeyRequest request, StreamObserver<PutKeyResponse> observer) {
        UnaryResponder.write(
                observer,
                caller -> keys.transact(
                        caller,
                        RequestFields.requestId(request.hasRequestId(), request.getRequestId()),
                        request.getNamespace(),
                        operations(request)),
                written -> PutKeyResponse.newBuilder()
                        .setHeader(headers.of(written.position()))
                        .setRevision(written.revision())
                        .build());
    }

    @Override
    public void deleteKey(DeleteKeyRequest request, StreamObserver<DeleteKeyResponse> observer) {
        UnaryResponder.write(
                observer,
                caller -> keys.transact(
                        caller,
                        RequestFields.requestId(request.hasRequestId(), request.getRequestId()),
                        request.getNamespace(),
                        operations(request)),
                written -> DeleteKeyResponse.newBuilder()
                        .setHeader(headers.of(written.position()))
                        .setUnchanged(written.unchanged())
                        .setRevision(written.revision())
                        .build());
    }

    @Override
    public void transact(TransactRequest request, StreamObserver<TransactResponse> observer) {
        UnaryResponder.write(
                observer,
                caller -> keys.transact(
                        caller,
                        RequestFields.requestId(request.hasRequestId(), request.getRequestId()),
                        request.getNamespace(),
                        operations(request)),
                written -> TransactResponse.newBuilder()
                        .setHeader(headers.of(written.position()))
                        .setUnchanged(written.unchanged())
                        .setRevision(written.revision())
                        .build());
    }

    private ResponseHeader taggedHeader(AuthorizedReadView from, String namespace, String prefix) {
        return headers.of(from).toBuilder()
                .setResumeTag(KeyValueOperations.resumeTag(from, new QualifiedName(namespace, prefix)))
                .build();
    }

    private static List<KeyOperation> operations(PutKeyRequest request) {
        KeyOperation put = put(request.getKey(), request.getValue(), request.getFlags(), request.getSessionId());
        return request.hasIfRevision() ? ifRevision(request.getIfRevision(), put) : List.of(put);
    }

    private static List<KeyOperation> operations(DeleteKeyRequest request) {
        if (request.hasIfRevision() && request.getPrefix()) {
            throw FieldValidationException.describing("if_revision", "present", "absent if prefix is set");
        }
        KeyOperation deletion = deletion(request.getKey(), request.getPrefix());
        return request.hasIfRevision() ? ifRevision(request.getIfRevision(), deletion) : List.of(deletion);
    }

    private static List<KeyOperation> operations(TransactRequest request) {
        if (request.getDeletionsCount() + request.getWritesCount() == 0) {
            // Otherwise a caller that may only read could write to the log, and use up the rate limit of all writers.
            throw FieldValidationException.describing("writes", "none", "at least one write or deletion");
        }
        FieldValidator.number(
                "conditions, deletions and writes",
                request.getConditionsCount() + request.getDeletionsCount() + request.getWritesCount(),
                1,
                MAX_OPERATIONS);

        List<KeyOperation> operations = new ArrayList<>();
        request.getConditionsList().forEach(condition -> operations.add(condition(operations.size(), condition)));
        request.getDeletionsList()
                .forEach(deletion -> operations.add(deletion(deletion.getKey(), deletion.getPrefix())));
        request.getWritesList()
                .forEach(write ->
                        operations.add(put(write.getKey(), write.getValue(), write.getFlags(), write.getSessionId())));
        return operations;
    }

    private static KeyOperation condition(int index, KeyCondition condition) {
        boolean onKey = !condition.getKey().isEmpty() && condition.getLock().isEmpty() && condition.getToken() == 0;
        boolean onLock = !condition.getLock().isEmpty()
                && condition.getToken() != 0
                && condition.getKey().isEmpty()
                && condition.getRevision() == 0;
        if (!onKey && !onLock) {
            throw FieldValidationException.describing(
                    "conditions[" + index + ']',
                    "an incomplete or mixed condition",
                    "key with revision, or lock with token");
        }
        return onKey
                ? KeyOperation.of(KeyOperation.Type.CHECK_REVISION, condition.getKey(), condition.getRevision())
                : KeyOperation.of(KeyOperation.Type.CHECK_LOCK, condition.getLock(), condition.getToken());
    }

    private static List<KeyOperation> ifRevision(long revision, KeyOperation write) {
        return List.of(KeyOperation.of(KeyOperation.Type.CHECK_REVISION, write.key(), revision), write);
    }

    private static KeyOperation put(String key, ByteString value, long flags, long sessionId) {
        return new KeyOperation(
                KeyOperation.Type.PUT,
                key,
                ByteValue.wrap(value.toByteArray()),
                flags,
                FieldValidator.number("session_id", sessionId, 0, Long.MAX_VALUE));
    }

    private static KeyOperation deletion(String key, boolean prefix) {
        return KeyOperation.of(prefix ? KeyOperation.Type.DELETE_PREFIX : KeyOperation.Type.DELETE, key, 0);
    }

    private static long size(List<KeyValue> entries, boolean keysOnly) {
        return entries.stream()
                .mapToLong(entry -> KeyValueOperations.responseBytes(entry.key(), keysOnly ? null : entry))
                .sum();
    }

    private static List<KeyEntry> entries(List<KeyValue> entries, boolean keysOnly) {
        return entries.stream().map(entry -> entry(entry, keysOnly)).toList();
    }

    private static KeyEntry entry(KeyValue entry, boolean keysOnly) {
        return KeyEntry.newBuilder()
                .setKey(entry.key().name())
                .setValue(
                        keysOnly
                                ? ByteString.EMPTY
                                : UnsafeByteOperations.unsafeWrap(entry.value().array()))
                .setFlags(entry.flags())
                .setCreatedRevision(entry.createdRevision())
                .setModifiedRevision(entry.modifiedRevision())
                .setSessionId(entry.sessionId())
                .build();
    }
}
