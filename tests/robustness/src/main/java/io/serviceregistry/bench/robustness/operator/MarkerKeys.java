package io.serviceregistry.bench.robustness.operator;

import io.serviceregistry.bench.robustness.operator.NodeLaunch.Expectation;
import io.serviceregistry.proto.v1.AcquireLockRequest;
import io.serviceregistry.proto.v1.CloseSessionRequest;
import io.serviceregistry.proto.v1.KeyEntry;
import io.serviceregistry.proto.v1.KeyValueServiceGrpc;
import io.serviceregistry.proto.v1.ListKeysRequest;
import io.serviceregistry.proto.v1.ListKeysResponse;
import io.serviceregistry.proto.v1.LockServiceGrpc;
import io.serviceregistry.proto.v1.OpenSessionRequest;
import io.serviceregistry.proto.v1.PutKeyRequest;
import io.serviceregistry.proto.v1.PutKeyResponse;
import io.serviceregistry.proto.v1.RequestId;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Keys that are written under a lock between the steps of a mistake. Every write is repeated until it is acknowledged, so the exact set
 * of keys is always known. Unlike the recorded history, this check spans recoveries and covers the nodes of other bootstraps.
 */
final class MarkerKeys {
    private static final String NAMESPACE = "markers";
    private static final String FOREIGN_KEY = "foreign";
    private static final Duration READ_DEADLINE = Duration.ofMillis(500);
    private static final int MAX_KEYS = 500; // so that one page holds them all
    private static final ListKeysRequest LIST = ListKeysRequest.newBuilder()
            .setNamespace(NAMESPACE)
            .setPageSize(MAX_KEYS + 1)
            .build();

    private final SupervisedMachines machines;
    private final Map<String, Long> expected = new TreeMap<>();
    private long sequence;
    private int written;
    private long lastToken;
    private long lastRevision;
    private long lastKeyRevision;

    MarkerKeys(SupervisedMachines machines) {
        this.machines = machines;
    }

    /** Writes the next marker, and checks that neither the fencing token nor a revision has fallen. */
    void write() {
        var open = OpenSessionRequest.newBuilder()
                .setRequestId(nextId())
                .setNamespace(NAMESPACE)
                .setName("marker")
                .setTtlMillis(Duration.ofHours(1).toMillis());
        long session = RepeatedCall.onLeader(machines, LockServiceGrpc.getOpenSessionMethod(), open.build())
                .getSession()
                .getId();
        var acquire = AcquireLockRequest.newBuilder()
                .setRequestId(nextId())
                .setNamespace(NAMESPACE)
                .setName("marker")
                .setSessionId(session);
        long token = RepeatedCall.onLeader(machines, LockServiceGrpc.getAcquireLockMethod(), acquire.build())
                .getToken();
        String key = "m" + written++ % MAX_KEYS;
        var put = PutKeyRequest.newBuilder()
                .setRequestId(nextId())
                .setNamespace(NAMESPACE)
                .setKey(key)
                .setFlags(token);
        PutKeyResponse stored = RepeatedCall.onLeader(machines, KeyValueServiceGrpc.getPutKeyMethod(), put.build());
        var close = CloseSessionRequest.newBuilder()
                .setRequestId(nextId())
                .setNamespace(NAMESPACE)
                .setSessionId(session);
        RepeatedCall.onLeader(machines, LockServiceGrpc.getCloseSessionMethod(), close.build());

        expected.put(key, token);
        lastToken = requireAtLeast("OneHolder", "the fencing token", token, lastToken + 1);
        lastKeyRevision =
                requireAtLeast("RestoredAhead", "the revision of the keys", stored.getRevision(), lastKeyRevision + 1);
        lastRevision = requireAtLeast(
                "RestoredAhead", "the revision", stored.getHeader().getRevision(), lastRevision);
    }

    /** Writes a key to the cluster of another bootstrap. It must never appear in the original cluster. */
    void writeForeign(String node) {
        var put = PutKeyRequest.newBuilder()
                .setNamespace(NAMESPACE)
                .setKey(FOREIGN_KEY)
                .build();
        new RepeatedCall<>(() -> Optional.of(machines.get(node)), KeyValueServiceGrpc.getPutKeyMethod(), put)
                .await(machines);
    }

    /** Checks a linearizable read on a node, which must eventually succeed. */
    void verify(SupervisedMachine node) {
        check(
                node,
                new RepeatedCall<>(() -> Optional.of(node), KeyValueServiceGrpc.getListKeysMethod(), LIST)
                        .await(machines));
    }

    /** Sends a linearizable read to every running node, and checks those that succeed. */
    void probe() {
        Map<SupervisedMachine, CompletableFuture<ListKeysResponse>> reads = new LinkedHashMap<>();
        machines.active()
                .forEach(node -> reads.put(
                        node, node.client().call(KeyValueServiceGrpc.getListKeysMethod(), LIST, READ_DEADLINE)));
        reads.forEach((node, read) -> read.handle((response, failure) -> Optional.ofNullable(response))
                .join()
                .ifPresent(response -> check(node, response)));
    }

    Map<String, Long> current() {
        return Map.copyOf(expected);
    }

    /** Expects the markers of a backup from now on. Tokens and revisions must still rise. */
    void rollBackTo(Map<String, Long> markers) {
        expected.clear();
        expected.putAll(markers);
    }

    private void check(SupervisedMachine node, ListKeysResponse response) {
        Map<String, Long> found =
                response.getEntriesList().stream().collect(Collectors.toMap(KeyEntry::getKey, KeyEntry::getFlags));
        boolean foreign = node.launch().expectation() == Expectation.OTHER_CLUSTER;
        if (found.keySet().stream().anyMatch(key -> key.equals(FOREIGN_KEY) != foreign)) {
            throw new ViolationException(
                    "OwnHistory", node.name() + " returns keys of another bootstrap: " + found.keySet());
        }
        if (!foreign && !found.equals(expected)) {
            throw new ViolationException(
                    "AckedMeansDurable",
                    node.name() + " returns the markers " + new TreeMap<>(found) + " (expected: " + expected + ')');
        }
    }

    private static long requireAtLeast(String guarantee, String what, long value, long minimum) {
        if (value < minimum) {
            throw new ViolationException(guarantee, what + " is " + value + " (expected: >= " + minimum + ')');
        }
        return value;
    }

    private RequestId nextId() {
        sequence++;
        return RequestId.newBuilder()
                .setClientId("operator-marker-keys")
                .setSequence(sequence)
                .setLowestUnanswered(sequence)
                .build();
    }
}
