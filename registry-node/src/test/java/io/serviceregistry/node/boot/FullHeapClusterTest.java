package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Futures;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.proto.v1.AcquireLockRequest;
import io.serviceregistry.proto.v1.AddMemberRequest;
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
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.SetOverrideRequest;
import io.serviceregistry.proto.v1.SetWeightOverrideRequest;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.proto.v1.StatusResponse;
import io.serviceregistry.testkit.MemberAddresses;
import io.serviceregistry.testkit.NodeEnvironment;
import io.serviceregistry.testkit.NodeJvmCommand;
import io.serviceregistry.testkit.NodeProcesses;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fills three nodes that have the heap of the shipped pod, in one way for each test, until they reject the writes. All nodes must then write
 * a snapshot, restart, and send the snapshot to a new member.
 */
@LongForm
@Tag("soak")
class FullHeapClusterTest {
    private static final Logger log = LoggerFactory.getLogger(FullHeapClusterTest.class);
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final String FULL = "of data: remove some";
    private static final Pattern REJECTION = Pattern.compile("reached|would exceed");
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** Frequent snapshots and a short log make the test shorter, and do not change the limits on data. */
    private static final String SETTINGS = """
        raft: {snapshot-interval: 20s, preserved-log-entries: 100}
        kv: {enabled: true, max-writes-per-second: 100000, max-write-size-per-second: 100MB}
        """;

    @TempDir
    Path directory;

    private final Map<String, ManagedChannel> channels = new HashMap<>();
    private final List<Integer> consulPorts = FreePorts.find(4);
    private NodeProcesses nodes;

    @AfterEach
    void stop() {
        channels.values().forEach(ManagedChannel::shutdownNow);
        nodes.close();
    }

    @Test
    void ordinaryInstances() throws Exception {
        start(false);
        assertThat(fill(1_000, i -> register(ordinary(i)))).contains(FULL);
        assertThat(status("n1").getInstances()).isGreaterThan(250_000);
        assertSurvives();
    }

    @Test
    void longAndShortConsulTags() throws Exception {
        start(true);
        assertThat(fill(8, i -> registerInConsul(i, i % 2 == 0 ? 10 : 2_000, i % 2 == 0 ? 3_000 : 1)))
                .contains(FULL);
        assertSurvives();
    }

    @Test
    void aServiceAndZoneForEachInstanceWithTheConsulIndex() throws Exception {
        start(true);
        assertThat(fill(
                        1_000,
                        i -> register(instance("s" + i, "1").setZone("z" + i).addAllTags(texts(i, 4, 1)))))
                .contains(FULL);
        assertSurvives();
    }

    @Test
    void probesAndOutputs() throws Exception {
        start(false);
        assertThat(fill(50, i -> {
                    InstanceSpec.Builder spec = ordinary(i).clearEndpoints();
                    spec.addEndpointsBuilder().setUri("http://127.0.0.1:1"); // blocked by default, so no probe connects
                    for (String name : texts(i, 16, 1)) {
                        spec.addChecksBuilder()
                                .setName(name)
                                .setOutput(name + "x".repeat(100))
                                .getProbeBuilder()
                                .setKind(ProbeKind.PROBE_KIND_HTTP)
                                .setPath("/" + name)
                                .setIntervalMillis(86_400_000);
                    }
                    return register(spec);
                }))
                .contains(FULL);
        assertSurvives();
    }

    @Test
    void keysLocksAndOverrides() throws Exception {
        start(false);
        var keys = KeyValueServiceGrpc.newFutureStub(channel("n1"));
        var locks = LockServiceGrpc.newFutureStub(channel("n1"));
        var admin = AdminServiceGrpc.newFutureStub(channel("n1"));
        List<Long> sessions = new CopyOnWriteArrayList<>();
        assertThat(fill(
                        8,
                        i -> keys.putKey(PutKeyRequest.newBuilder()
                                .setKey("k" + i)
                                .setValue(ByteString.copyFrom(new byte[500_000]))
                                .build())))
                .contains("kv.max-size");
        assertThat(fill(
                        500,
                        i -> Futures.transform(
                                locks.openSession(OpenSessionRequest.newBuilder()
                                        .setName(text(i, 512))
                                        .setTtlMillis(86_400_000)
                                        .build()),
                                opened -> sessions.add(opened.getSession().getId()),
                                Runnable::run)))
                .contains("sessions");
        assertThat(fill(
                        500,
                        i -> locks.acquireLock(AcquireLockRequest.newBuilder()
                                .setName(text(i, 512))
                                .setValue(text(i, 512))
                                .setSessionId(sessions.get(i % sessions.size()))
                                .build())))
                .contains("locks");
        assertThat(fill(
                        500,
                        i -> i % 2 == 0
                                ? admin.setOverride(SetOverrideRequest.newBuilder()
                                        .setKey(instance(text(i, 255), text(i, 255))
                                                .getKey())
                                        .setStatus(EffectiveStatus.EFFECTIVE_STATUS_DOWN)
                                        .setReason(text(i, 255))
                                        .build())
                                : admin.setWeightOverride(SetWeightOverrideRequest.newBuilder()
                                        .setService("s" + i)
                                        .setWeight(1)
                                        .setSelector(String.join(",", texts(0, 32, 1)))
                                        .build())))
                .contains(FULL);
        assertSurvives();
    }

    /** Fills the tables that have limits of their own as well: replaced leases, both histories, and the deduplication table. */
    @Test
    void historiesRequestIdsShortStringsAndTheReserve() throws Exception {
        start(false);
        var registrations = RegistrationServiceGrpc.newFutureStub(channel("n1"));
        assertThat(fill(1_000, i -> {
                    RegisterRequest.Builder request =
                            RegisterRequest.newBuilder().setInstance(instance(text(0, 255), text(i % 1_000, 255)));
                    request.getRequestIdBuilder().setClientId(text(i, 64)).setSequence(1);
                    // The node's own client must be known before the table is full.
                    return registrations.register((i == 0 ? request.clearRequestId() : request).build());
                }))
                .contains("deduplication table");
        assertThat(fill(200, i -> register(ordinary(i).addAllTags(texts(i, 64, 1)))))
                .contains(FULL);
        assertThat(fill(200, i -> register(ordinary(i).addAllTags(texts(i, 64, 20)))))
                .contains(FULL);
        assertSurvives();
    }

    private void assertSurvives() throws Exception {
        StatusResponse full = status("n1");
        log.info(
                "Rejected at {} instances, {} of {} bytes",
                full.getInstances(),
                full.getDataSizeBytes(),
                full.getMaxDataSizeBytes());
        awaitSnapshots(full, "n1", "n2", "n3");
        logHeap("full");

        nodes.ids().forEach(nodes::kill);
        nodes.start();
        awaitState(full, "n1", "n2", "n3");

        String added = nodes.addMember();
        nodes.start(added);
        MemberAddresses member = nodes.member(added);
        AddMemberRequest request = AddMemberRequest.newBuilder()
                .setNodeId(added)
                .setGrpcAddress(member.grpc())
                .setPeerAddress(member.peer())
                .setRaftAddress(member.raft())
                .build();
        awaitAsserted(() -> {
            var unused = AdminServiceGrpc.newBlockingStub(
                            channel(status("n1").getHeader().getLeaderId()))
                    .addMember(request);
        });
        awaitState(full, added);
        logHeap("restarted");
        assertThat(nodes.log(added)).contains("Installed a snapshot from the leader");
    }

    private void start(boolean consul) {
        Path checkout = Path.of("..").toAbsolutePath().normalize();
        NodeJvmCommand java = NodeJvmCommand.ofCheckout(checkout)
                .withProductionFlags(checkout)
                .plusFlags(List.of("-Xmx512m", "-XX:TieredStopAtLevel=1"));
        nodes = new NodeProcesses("test", 3, directory, java, NodeEnvironment.LOOPBACK) {};
        nodes.withSettings(id -> SETTINGS
                        + "consul: {enabled: %s, port: %d}\n"
                                .formatted(consul, consulPorts.get(nodes.ids().indexOf(id))))
                .startAndAwait();
        awaitAsserted(() ->
                assertThat(status("n1")).matches(status -> status.getReady() && status.getMaxDataSizeBytes() > 0));
    }

    /** Sends batches of writes until a limit rejects one, and returns its message. */
    private String fill(int batch, IntFunction<Future<?>> write) throws InterruptedException {
        for (int from = 0; from < 1_000_000; from += batch) {
            String rejection =
                    outcome(IntStream.range(from, from + batch).mapToObj(write).toArray(Future<?>[]::new));
            if (!rejection.isEmpty()) {
                log.info("After about {} writes: {}", from, rejection);
                return rejection;
            }
        }
        throw new AssertionError("no write was rejected");
    }

    /** Returns the message of a write that a limit rejected, or an empty string. Ignores other failures, such as those in an election. */
    private String outcome(Future<?>... writes) throws InterruptedException {
        String rejection = "";
        for (Future<?> write : writes) {
            try {
                write.get();
            } catch (ExecutionException e) {
                String message = String.valueOf(e.getCause().getMessage());
                rejection = REJECTION.matcher(message).find() ? message : rejection;
            }
        }
        nodes.ids().forEach(id -> nodes.process(id).requireAlive());
        return rejection;
    }

    private Future<?> register(InstanceSpec.Builder spec) {
        return RegistrationServiceGrpc.newFutureStub(channel("n1"))
                .register(RegisterRequest.newBuilder().setInstance(spec).build());
    }

    private Future<?> registerInConsul(int i, int tags, int length) {
        String body = "{\"Name\": \"workflow\", \"ID\": \"w%d\", \"Address\": \"10.0.0.1\", \"Tags\": [\"%s\"]}"
                .formatted(i, String.join("\",\"", texts(i, tags, length)));
        URI uri = URI.create(
                "http://127.0.0.1:%d/_node/pod-%d/v1/agent/service/register".formatted(consulPorts.get(0), i));
        return HTTP.sendAsync(
                        HttpRequest.newBuilder(uri)
                                .PUT(HttpRequest.BodyPublishers.ofString(body))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .thenAccept(response ->
                        assertThat(response.statusCode()).as(response.body()).isEqualTo(200));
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

    private void awaitSnapshots(StatusResponse state, String... ids) {
        awaitAsserted(() -> assertThat(ids)
                .allMatch(
                        id -> status(id).getSnapshotIndex() >= state.getHeader().getLogIndex()));
    }

    private void awaitState(StatusResponse state, String... ids) {
        awaitAsserted(() -> assertThat(Stream.of(ids).map(this::status))
                .allMatch(status -> status.getReady() && status.getDataSizeBytes() >= state.getDataSizeBytes()));
    }

    private void awaitAsserted(ThrowingRunnable assertion) {
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(500))
                .failFast(() ->
                        nodes.ids().forEach(id -> assertThat(nodes.log(id)).doesNotContain("OutOfMemoryError")))
                .ignoreExceptions()
                .untilAsserted(assertion);
    }

    private void logHeap(String when) throws IOException {
        for (String id : nodes.ids()) {
            String jcmd =
                    Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
            Process process =
                    new ProcessBuilder(jcmd, Long.toString(nodes.process(id).pid()), "GC.class_histogram").start();
            String histogram = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            log.info(
                    "Live heap of {}, {}: {} MiB",
                    id,
                    when,
                    Long.parseLong(histogram
                                    .substring(histogram.lastIndexOf(' '))
                                    .strip())
                            >> 20);
        }
    }

    private StatusResponse status(String id) {
        return AdminServiceGrpc.newBlockingStub(channel(id))
                .withWaitForReady()
                .withDeadlineAfter(30, TimeUnit.SECONDS)
                .status(StatusRequest.getDefaultInstance());
    }

    private ManagedChannel channel(String id) {
        return channels.computeIfAbsent(
                id,
                any -> NettyChannelBuilder.forTarget(nodes.address(id))
                        .usePlaintext()
                        .build());
    }
}
