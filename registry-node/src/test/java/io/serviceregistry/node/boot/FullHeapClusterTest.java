package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Futures;
import com.google.protobuf.ByteString;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.proto.v1.AcquireLockRequest;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.EffectiveStatus;
import io.serviceregistry.proto.v1.Endpoint;
import io.serviceregistry.proto.v1.InstanceSpec;
import io.serviceregistry.proto.v1.KeyValueServiceGrpc;
import io.serviceregistry.proto.v1.LockServiceGrpc;
import io.serviceregistry.proto.v1.OpenSessionRequest;
import io.serviceregistry.proto.v1.ProbeKind;
import io.serviceregistry.proto.v1.PutKeyRequest;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.SetOverrideRequest;
import io.serviceregistry.proto.v1.SetWeightOverrideRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Fills three nodes that have the heap of the shipped pod, in one way for each test, until they reject the writes. They must then {@linkplain
 * FullHeapCluster#assertSurvives write, install and send snapshots, and restart}.
 */
@LongForm
@Tag("full-heap")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class FullHeapClusterTest {
    private static final String FULL = "of data: remove some";
    private static final Runnable NOTHING = () -> {};

    private FullHeapCluster cluster;
    private int clients;

    @BeforeEach
    void plan(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) {
        cluster = new FullHeapCluster(directory);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void ordinaryInstances() throws Exception {
        cluster.start(false);
        cluster.fill(1_000, FULL, i -> register(ordinary(i)));
        assertThat(cluster.status().getInstances()).isGreaterThan(250_000);
        cluster.assertSurvives(NOTHING);
    }

    /** The follower's state and the snapshot have almost no instance in common, and its watch history is full of a third version. */
    @Test
    void largeInstancesThatAllChangeWhileAFollowerLags() throws Exception {
        cluster.start(false);
        cluster.fill(50, FULL, i -> register(large(i, 'a')));
        int instances = (int) cluster.status().getInstances() / 50 * 50; // without the partly rejected batch
        cluster.write(50, 1_500, i -> register(large(i, 'b')));
        cluster.assertSurvives(() -> cluster.write(50, instances, i -> register(large(i, 'c'))));
    }

    @Test
    void longAndShortConsulTags() throws Exception {
        cluster.start(true);
        cluster.fill(8, FULL, i -> registerInConsul(i, i % 2 == 0 ? 10 : 2_000, i % 2 == 0 ? 3_000 : 1));
        cluster.assertSurvives(NOTHING);
    }

    @Test
    void aServiceAndZoneForEachInstanceWithTheConsulIndex() throws Exception {
        cluster.start(true);
        cluster.fill(
                1_000,
                FULL,
                i -> register(instance("s" + i, "1").setZone("z" + i).addAllTags(texts(i, 4, 1))));
        cluster.assertSurvives(NOTHING);
    }

    /** The probes target a node's own port, which is blocked by default. So each of them fails, and reports a longer output. */
    @Test
    void probesAndOutputs() throws Exception {
        cluster.start(false);
        cluster.fill(50, FULL, i -> {
            InstanceSpec.Builder spec = ordinary(i).clearEndpoints();
            spec.addEndpointsBuilder().setUri("http://" + cluster.address());
            for (String name : texts(i, 16, 1)) {
                spec.addChecksBuilder()
                        .setName(name)
                        .setOutput(name)
                        .getProbeBuilder()
                        .setKind(ProbeKind.PROBE_KIND_HTTP)
                        .setPath("/" + name)
                        .setIntervalMillis(86_400_000);
            }
            return register(spec);
        });
        cluster.assertSurvives(NOTHING);
    }

    @Test
    void keysLocksAndOverrides() throws Exception {
        cluster.start(false);
        var keys = KeyValueServiceGrpc.newFutureStub(cluster.channel());
        var locks = LockServiceGrpc.newFutureStub(cluster.channel());
        var admin = AdminServiceGrpc.newFutureStub(cluster.channel());
        List<Long> sessions = new CopyOnWriteArrayList<>();
        cluster.fill(
                8,
                "kv.max-size",
                i -> keys.putKey(PutKeyRequest.newBuilder()
                        .setKey("k" + i)
                        .setValue(ByteString.copyFrom(new byte[500_000]))
                        .build()));
        cluster.fill(
                500,
                "TOO_MANY_SESSIONS",
                i -> Futures.transform(
                        locks.openSession(OpenSessionRequest.newBuilder()
                                .setName(text(i, 512))
                                .setTtlMillis(86_400_000)
                                .build()),
                        opened -> sessions.add(opened.getSession().getId()),
                        Runnable::run));
        cluster.fill(
                500,
                "TOO_MANY_LOCKS",
                i -> locks.acquireLock(AcquireLockRequest.newBuilder()
                        .setName(text(i, 512))
                        .setValue(text(i, 512))
                        .setSessionId(sessions.get(i % sessions.size()))
                        .build()));
        cluster.fill(
                500,
                FULL,
                i -> i % 2 == 0
                        ? drain(instance(text(i, 255), text(i, 255)), i)
                        : admin.setWeightOverride(SetWeightOverrideRequest.newBuilder()
                                .setService("s" + i)
                                .setWeight(1)
                                .setSelector(String.join(",", texts(0, 32, 1)))
                                .build()));
        cluster.assertSurvives(NOTHING);
    }

    /** Fills the reserve too, and the tables that have limits of their own: replaced leases, both histories, and the deduplication table. */
    @Test
    void historiesRequestIdsShortStringsAndTheReserve() throws Exception {
        cluster.start(false);
        cluster.write(1_000, 1_000, i -> register(restarting(i)));
        cluster.fill(200, FULL, i -> cluster.register(fromNewClient(ordinary(i).addAllTags(texts(i, 64, 1)))));
        cluster.fill(200, FULL, i -> cluster.register(fromNewClient(ordinary(i).addAllTags(texts(i, 64, 100)))));
        cluster.fill(500, FULL, i -> drain(ordinary(i), i));
        assertThat(cluster.status().getDataSizeBytes()).isGreaterThan(215L << 20);
        cluster.fill(1_000, "deduplication table", i -> cluster.register(fromNewClient(restarting(i))));
        cluster.assertSurvives(NOTHING);
    }

    private Future<?> register(InstanceSpec.Builder spec) {
        return cluster.register(RegisterRequest.newBuilder().setInstance(spec));
    }

    private RegisterRequest.Builder fromNewClient(InstanceSpec.Builder spec) {
        RegisterRequest.Builder request = RegisterRequest.newBuilder().setInstance(spec);
        request.getRequestIdBuilder().setClientId(text(clients++, 64)).setSequence(1);
        return request;
    }

    private Future<?> drain(InstanceSpec.Builder instance, int i) {
        return AdminServiceGrpc.newFutureStub(cluster.channel())
                .setOverride(SetOverrideRequest.newBuilder()
                        .setKey(instance.getKey())
                        .setStatus(EffectiveStatus.EFFECTIVE_STATUS_DOWN)
                        .setReason(text(i, 255))
                        .setOwner(text(i, 128))
                        .build());
    }

    private Future<?> registerInConsul(int i, int tags, int length) {
        return cluster.putInConsul(
                "/_node/pod-" + i + "/v1/agent/service/register",
                "{\"Name\": \"workflow\", \"ID\": \"w%d\", \"Address\": \"10.0.0.1\", \"Tags\": [\"%s\"]}"
                        .formatted(i, String.join("\",\"", texts(i, tags, length))));
    }

    /** Returns one of a thousand instances whose replaced leases reach the limits on their number and on their size together. */
    private static InstanceSpec.Builder restarting(int i) {
        return instance(text(i % 1_000, 56), text(0, 56));
    }

    private static InstanceSpec.Builder large(int i, char version) {
        return ordinary(i)
                .addAllTags(texts(i, 64, 120).stream().map(tag -> tag + version).toList())
                .putMetadata("k", text(i, 8_000) + version);
    }

    private static InstanceSpec.Builder ordinary(int i) {
        return instance("service-" + i / 100, "instance-" + i % 100)
                .addEndpoints(Endpoint.newBuilder()
                        .setName("http")
                        .setUri("http://10.0.%d.%d:8080".formatted(i >> 8 & 255, i & 255)))
                .setZone("eu-west-1a")
                .putMetadata("version", "1.2.3")
                .putMetadata("team", "payments");
    }

    private static InstanceSpec.Builder instance(String service, String id) {
        InstanceSpec.Builder spec = InstanceSpec.newBuilder();
        spec.getKeyBuilder().setService(service).setInstanceId(id);
        spec.getLeaseBuilder().setTtlMillis(86_400_000);
        return spec;
    }

    /** Returns strings of at least the given length, which no other instance shares. */
    private static List<String> texts(int i, int count, int length) {
        return IntStream.range(0, count)
                .mapToObj(each -> text(i * count + each, length))
                .toList();
    }

    private static String text(int i, int length) {
        String number = Integer.toString(i);
        return number + "x".repeat(Math.max(0, length - number.length()));
    }
}
