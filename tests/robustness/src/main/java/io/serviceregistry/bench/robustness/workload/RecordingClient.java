package io.serviceregistry.bench.robustness.workload;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.serviceregistry.bench.history.proto.Operation;
import io.serviceregistry.bench.history.proto.Outcome;
import io.serviceregistry.bench.load.GrpcErrorDetailsReader;
import io.serviceregistry.bench.robustness.history.HistoryOp;
import io.serviceregistry.proto.v1.RequestId;
import io.serviceregistry.proto.v1.ResponseHeader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Sends the requests of one sequential client to random nodes, and records each in the history. Only {@link #stop} is thread-safe. */
final class RecordingClient {
    private static final int MAX_ATTEMPTS = 4;
    private static final long RETRY_NANOS = Duration.ofMillis(60).toNanos();
    private static final Duration SHORT_DEADLINE = Duration.ofMillis(400);
    private static final Duration LONG_DEADLINE = Duration.ofMillis(1_500);

    /** The rejections that are not stored for deduplication, so that another attempt of the same request may have a different result. */
    private static final List<String> TRANSIENT_REJECTIONS =
            List.of("DEADLINE_PASSED", "TOO_MANY_REQUESTS_REMEMBERED", "FEATURE_LEVEL_TOO_LOW", "REQUEST_TOO_OLD");

    private final int number;
    private final List<SingleNodeClient> nodes;
    private final HistoryRecorder history;
    private final RandomGenerator random;
    private final String id = UUID.randomUUID().toString();
    private long sequence;
    private long registryTimeMillis;
    private long revision;
    private volatile boolean stopping;

    RecordingClient(int number, List<SingleNodeClient> nodes, HistoryRecorder history, RandomGenerator random) {
        this.number = number;
        this.nodes = nodes;
        this.history = history;
        this.random = random;
    }

    /** Stops retrying failed requests. */
    void stop() {
        stopping = true;
    }

    boolean hasNodeInUse() {
        return nodes.stream().anyMatch(SingleNodeClient::isInUse);
    }

    boolean isStopping() {
        return stopping;
    }

    /** Returns the highest catalog revision in any response. */
    long revision() {
        return revision;
    }

    RequestId nextId() {
        sequence++;
        return RequestId.newBuilder()
                .setClientId(id)
                .setSequence(sequence)
                .setLowestUnanswered(sequence)
                .setIssuedAtMillis(registryTimeMillis)
                .build();
    }

    /**
     * Sends a request and records its outcome. Returns the response, or null if the request did not succeed. Retries
     * only requests with a request id: a retried renewal would be indistinguishable from a second one.
     */
    <Q extends Message, R extends Message> @Nullable R perform(MethodDescriptor<Q, R> method, Q request) {
        HistoryOp.Kind kind = HistoryOp.Kind.of(request);
        Operation.Builder operation = kind.newOperation(request);
        boolean isWrite = kind.isWrite();
        int maxAttempts = isWrite && kind != HistoryOp.Kind.RENEW ? MAX_ATTEMPTS : 1;
        boolean indeterminate = false;
        operation.setClient(number).setCallNanos(history.nanos());
        for (int attempt = 1; ; attempt++) {
            SingleNodeClient node = SingleNodeClient.anyOf(nodes, random);
            operation.setNode(node.node()).setAttempts(attempt);
            try {
                R response = node.call(method, request, random.nextInt(3) == 0 ? LONG_DEADLINE : SHORT_DEADLINE)
                        .join();
                var header = (ResponseHeader)
                        response.getField(response.getDescriptorForType().findFieldByName("header"));
                registryTimeMillis = Math.max(registryTimeMillis, header.getRegistryTimeMillis());
                revision = Math.max(revision, header.getRevision());
                history.succeeded(operation, header, response);
                return response;
            } catch (CompletionException failure) {
                String reason = GrpcErrorDetailsReader.reason(failure);
                Map<String, String> details = GrpcErrorDetailsReader.details(failure);
                operation.setReason(reason);
                if (isDefiniteRejection(reason, details, indeterminate)) {
                    history.rejected(operation, details);
                    return null;
                }
                history.failed(isWrite ? "write" : "read", reason);
                indeterminate |= !isWrite || !"not_applied".equals(details.get("outcome"));
                if (attempt == maxAttempts || stopping || random.nextInt(4) == 0) {
                    history.completed(operation.setOutcome(
                            indeterminate ? Outcome.OUTCOME_INDETERMINATE : Outcome.OUTCOME_NOT_APPLIED));
                    return null;
                }
                LockSupport.parkNanos(RETRY_NANOS);
            }
        }
    }

    /**
     * Returns true if an error is a definite rejection by the state machine, which carries a log index. A transient rejection only counts
     * if no earlier attempt may still be applied.
     */
    private static boolean isDefiniteRejection(String reason, Map<String, String> details, boolean indeterminate) {
        return details.containsKey("log_index")
                && !reason.equals("REQUEST_TOO_OLD")
                && (!indeterminate || !TRANSIENT_REJECTIONS.contains(reason));
    }
}
