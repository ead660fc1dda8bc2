package io.serviceregistry.bench.robustness.scenario;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.serviceregistry.bench.robustness.workload.SingleNodeClient;
import io.serviceregistry.proto.v1.AcquireLockRequest;
import io.serviceregistry.proto.v1.CloseSessionRequest;
import io.serviceregistry.proto.v1.KeyEntry;
import io.serviceregistry.proto.v1.KeyValueServiceGrpc;
import io.serviceregistry.proto.v1.ListKeysRequest;
import io.serviceregistry.proto.v1.ListKeysResponse;
import io.serviceregistry.proto.v1.ListSessionsRequest;
import io.serviceregistry.proto.v1.LockServiceGrpc;
import io.serviceregistry.proto.v1.OpenSessionRequest;
import io.serviceregistry.proto.v1.PutKeyRequest;
import io.serviceregistry.proto.v1.RequestId;
import io.serviceregistry.proto.v1.Session;
import io.serviceregistry.proto.v1.TransactRequest;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/**
 * A lock and some keys that are written before and after a backup. A restored cluster must have the permanent keys from before the backup,
 * no session, and higher tokens and revisions than the source cluster ever had. Its tokens must also be above those of earlier
 * restores of the same backup. The calls expect a healthy cluster, and are not retried.
 */
final class BackedUpLocksAndKeys {
    private static final Duration DEADLINE = Duration.ofSeconds(20);
    private static final long TTL_MILLIS = 3_600_000;
    private static final int KEYS = 20;

    private final long session;
    private final List<KeyEntry> permanent;
    private long lastToken;
    private long lastRevision;

    /** Opens a session that holds a lock and a key, and writes the permanent keys. Call it before the backup. */
    BackedUpLocksAndKeys(SingleNodeClient source) {
        session = open(source, newClient());
        acquire(source, "held", session);
        TransactRequest.Builder writes = TransactRequest.newBuilder();
        for (int i = 0; i < KEYS; i++) {
            writes.addWritesBuilder()
                    .setKey("permanent/" + i)
                    .setValue(ByteString.copyFromUtf8("value " + i))
                    .setFlags(i);
        }
        call(source, KeyValueServiceGrpc.getTransactMethod(), writes.build());
        permanent = list(source).getEntriesList();
        put(source, "ephemeral", session);
    }

    /** Advances the tokens and revisions of the source cluster. Call it after the backup. */
    void continueAfterBackup(SingleNodeClient source) {
        lastToken = acquire(source, "later", session);
        lastRevision = put(source, "later", 0);
    }

    /** Checks one node of a restored cluster, and leaves its keys and sessions as they were. */
    void verify(SingleNodeClient node, Consumer<String> violations) {
        ListKeysResponse keys = list(node);
        if (permanent.size() != KEYS || !keys.getEntriesList().equals(permanent)) {
            violations.accept(
                    "has the keys " + keys.getEntriesList() + "; the permanent keys of the source were " + permanent);
        }
        if (keys.getRevision() <= lastRevision) {
            violations.accept(
                    "has its keys at revision " + keys.getRevision() + "; the source reached " + lastRevision);
        }
        List<Session> sessions = call(
                        node, LockServiceGrpc.getListSessionsMethod(), ListSessionsRequest.getDefaultInstance())
                .getSessionsList();
        if (!sessions.isEmpty()) {
            violations.accept("still has the sessions " + sessions);
        }
        RequestId.Builder ids = newClient();
        long next = open(node, ids);
        long token = acquire(node, "held", next);
        if (token <= lastToken) {
            violations.accept(
                    "returns token " + token + " for the lock that was held; the last token was " + lastToken);
        }
        lastToken = token;
        call(
                node,
                LockServiceGrpc.getCloseSessionMethod(),
                CloseSessionRequest.newBuilder()
                        .setRequestId(ids.setSequence(2))
                        .setSessionId(next)
                        .build());
    }

    private static RequestId.Builder newClient() {
        return RequestId.newBuilder().setClientId(UUID.randomUUID().toString());
    }

    private static long open(SingleNodeClient node, RequestId.Builder ids) {
        var request = OpenSessionRequest.newBuilder()
                .setRequestId(ids.setSequence(1))
                .setName("backup")
                .setTtlMillis(TTL_MILLIS);
        return call(node, LockServiceGrpc.getOpenSessionMethod(), request.build())
                .getSession()
                .getId();
    }

    private static long acquire(SingleNodeClient node, String lock, long session) {
        var request = AcquireLockRequest.newBuilder().setName(lock).setSessionId(session);
        return call(node, LockServiceGrpc.getAcquireLockMethod(), request.build())
                .getToken();
    }

    private static long put(SingleNodeClient node, String key, long session) {
        var request = PutKeyRequest.newBuilder().setKey(key).setSessionId(session);
        return call(node, KeyValueServiceGrpc.getPutKeyMethod(), request.build())
                .getRevision();
    }

    private static ListKeysResponse list(SingleNodeClient node) {
        return call(node, KeyValueServiceGrpc.getListKeysMethod(), ListKeysRequest.getDefaultInstance());
    }

    private static <Q, R> R call(SingleNodeClient node, MethodDescriptor<Q, R> method, Q request) {
        try {
            return node.call(method, request, DEADLINE).join();
        } catch (CompletionException e) {
            throw new IllegalStateException(
                    method.getBareMethodName() + " failed on " + node.node() + ": " + e.getCause(), e);
        }
    }
}
