package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.proto.v1.AddMemberRequest;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.proto.v1.StatusResponse;
import io.serviceregistry.testkit.MemberAddresses;
import io.serviceregistry.testkit.NodeEnvironment;
import io.serviceregistry.testkit.NodeJvmCommand;
import io.serviceregistry.testkit.NodeProcesses;
import io.serviceregistry.testkit.ServerProcess;
import io.serviceregistry.testkit.SystemCommand;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Three node processes with the heap of the shipped pod, and the steps that they must survive when they are full. */
final class FullHeapCluster implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(FullHeapCluster.class);
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final String INSTALLED = "Installed a snapshot from the leader";
    private static final Pattern SEGMENT = Pattern.compile("^log_(?:inprogress_)?(\\d+)");
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** The timing of snapshots, the short log and the key rate make the test shorter. The window keeps the deduplication table full. */
    private static final String SETTINGS = """
        raft:
          {snapshot-interval: %s, snapshot-size: 1GB, snapshot-commands: 100000000, preserved-log-entries: 100, log-segment-size: 2MB}
        requests: {window: 24h}
        kv: {enabled: true, max-writes-per-second: 100000, max-write-size-per-second: 100MB}
        """;

    /** The number of padding writes, of 8 KB each, that exceed the flow control window of a paused follower. */
    private static final int BUFFERED_WRITES = 600;

    private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();
    private final List<Integer> consulPorts = FreePorts.find(4);
    private final NodeProcesses nodes;
    private String snapshotInterval = "30s";
    private boolean consul;
    private int paddings;

    /** The node that receives all writes. It is the first leader, so that they are not forwarded. */
    private String front = "n1";

    FullHeapCluster(Path directory) {
        Path checkout = Path.of("..").toAbsolutePath().normalize();
        NodeJvmCommand java = NodeJvmCommand.ofCheckout(checkout)
                .withProductionFlags(checkout)
                .plusFlags(List.of("-Xms512m", "-Xmx512m", "-Xlog:gc"));
        nodes = new NodeProcesses("test", 3, directory, java, NodeEnvironment.LOOPBACK) {};
        nodes.withSettings(id -> SETTINGS.formatted(snapshotInterval)
                + "consul: {enabled: %s, port: %d}\n".formatted(consul, consulPort(id)));
    }

    void start(boolean withConsul) {
        consul = withConsul;
        nodes.startAndAwait();
        awaitAsserted(() -> assertThat(status()).matches(now -> now.getReady() && now.getMaxDataSizeBytes() > 0));
        front = leader();
    }

    ManagedChannel channel() {
        return channel(front);
    }

    String address() {
        return nodes.address(front);
    }

    StatusResponse status() {
        return status(front);
    }

    Future<?> register(RegisterRequest.Builder request) {
        return RegistrationServiceGrpc.newFutureStub(channel()).register(request.build());
    }

    Future<?> putInConsul(String path, String body) {
        return callConsul(front, "PUT", path, body);
    }

    /** Sends batches of writes until one is rejected with the given text. Tolerates other failures, as in an election, for a minute. */
    void fill(int batch, String rejection, IntFunction<Future<?>> write) throws InterruptedException {
        long progressNanos = System.nanoTime();
        int accepted = 0;
        for (int from = 0; from < 1_000_000; from += batch) {
            List<String> failures = failures(IntStream.range(from, from + batch), write);
            nodes.processes().forEach(ServerProcess::requireAlive);
            assertThat(failures).noneMatch(failure -> failure.contains("INVALID_ARGUMENT"));
            accepted += batch - failures.size();
            if (failures.stream().anyMatch(failure -> failure.contains(rejection))) {
                log.info("Rejected after {} writes: {}", accepted, rejection);
                return;
            }
            progressNanos = failures.size() < batch ? System.nanoTime() : progressNanos;
            assertThat(Duration.ofNanos(System.nanoTime() - progressNanos))
                    .as(() -> failures.get(0))
                    .isLessThan(Duration.ofMinutes(1));
        }
        throw new AssertionError("no write was rejected with: " + rejection);
    }

    /** Sends the writes from 0 to {@code count} in batches, and repeats a batch until all of it is accepted. */
    void write(int batch, int count, IntFunction<Future<?>> write) {
        for (int from = 0; from < count; from += batch) {
            int first = from;
            awaitAsserted(() -> assertThat(failures(IntStream.range(first, Math.min(first + batch, count)), write))
                    .isEmpty());
        }
    }

    /**
     * Has all nodes write a snapshot, a running follower install one beside its own state, all nodes restart, and a new member join.
     *
     * @param whileLagging writes that the follower misses
     */
    void assertSurvives(Runnable whileLagging) {
        StatusResponse full = status();
        log.info(
                "Full at {} instances, {} of {} MiB",
                full.getInstances(),
                full.getDataSizeBytes() >> 20,
                full.getMaxDataSizeBytes() >> 20);
        awaitAsserted(() -> assertThat(nodes.ids())
                .allMatch(
                        id -> status(id).getSnapshotIndex() >= full.getHeader().getLogIndex()));
        log.info("All nodes have written a snapshot");

        String follower = installOnRunningFollower(whileLagging);
        awaitState(full);
        log.info("{} has installed a snapshot, and has a live heap of {} MiB", follower, liveBytes(follower) >> 20);

        nodes.ids().forEach(nodes::kill);
        snapshotInterval = "24h"; // the remaining steps need no further one
        nodes.start();
        awaitState(full);
        log.info("All nodes have restarted");

        String added = addMember();
        awaitState(full);
        assertThat(nodes.log(added)).contains(INSTALLED);
        for (String id : nodes.ids()) {
            log.info("Full collections of {}: {}", id, count(id, "Pause Full (G1"));
        }
    }

    @Override
    public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
        nodes.close();
    }

    /** The log is purged in whole segments, so a follower needs a snapshot only if it has missed more than one of them. */
    private String installOnRunningFollower(Runnable whileLagging) {
        List<String> busy = List.of(front, leader());
        String follower = nodes.ids().stream()
                .filter(id -> !busy.contains(id))
                .findFirst()
                .orElseThrow();
        long installed = count(follower, INSTALLED);
        nodes.process(follower).pause();
        whileLagging.run();
        pad(BUFFERED_WRITES);
        long missed = status().getHeader().getLogIndex();
        pad(BUFFERED_WRITES);
        for (String id : nodes.ids()) {
            if (!id.equals(follower)) {
                awaitAsserted(() -> {
                    pad(1);
                    assertThat(firstLogIndex(id)).isGreaterThan(missed);
                });
            }
        }
        nodes.process(follower).resume();
        awaitAsserted(() -> assertThat(count(follower, INSTALLED)).isGreaterThan(installed));
        return follower;
    }

    /** Lengthens the log with registrations, which apply rejects once no room is left. */
    private void pad(int writes) {
        for (int sent = 0; sent < writes; sent += 5) {
            awaitAsserted(() -> assertThat(failures(IntStream.range(0, 5), i -> register(padding())))
                    .allMatch(failure -> failure.contains("REGISTRY_FULL")));
        }
    }

    private RegisterRequest.Builder padding() {
        RegisterRequest.Builder request = RegisterRequest.newBuilder();
        request.getInstanceBuilder().getLeaseBuilder().setTtlMillis(86_400_000);
        request.getInstanceBuilder()
                .putMetadata("k", "x".repeat(8_000))
                .getKeyBuilder()
                .setService("padding")
                .setInstanceId("p" + paddings++);
        return request;
    }

    private long firstLogIndex(String id) throws IOException {
        try (Stream<Path> files = Files.walk(nodes.dataDirectory(id))) {
            return files.flatMap(file ->
                            SEGMENT.matcher(String.valueOf(file.getFileName())).results())
                    .mapToLong(segment -> Long.parseLong(segment.group(1)))
                    .min()
                    .orElseThrow();
        }
    }

    private String addMember() {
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
            var unused = AdminServiceGrpc.newBlockingStub(channel(leader())).addMember(request);
        });
        return added;
    }

    /** Waits until every node serves all data. A Consul read waits for the node's index of it. */
    private void awaitState(StatusResponse full) {
        for (String id : nodes.ids()) {
            awaitAsserted(() -> {
                StatusResponse now = status(id);
                assertThat(now.getReady()).as("%s", now).isTrue();
                assertThat(now.getInstances()).isGreaterThanOrEqualTo(full.getInstances());
                assertThat(now.getDataSizeBytes()).isGreaterThanOrEqualTo(full.getDataSizeBytes());
                if (consul) {
                    callConsul(id, "GET", "/v1/catalog/service/absent", "").get();
                }
            });
        }
    }

    private static List<String> failures(IntStream numbers, IntFunction<Future<?>> write) throws InterruptedException {
        Stream.Builder<String> messages = Stream.builder();
        for (Future<?> result : numbers.mapToObj(write).toArray(Future<?>[]::new)) {
            try {
                result.get();
            } catch (ExecutionException e) {
                messages.add(String.valueOf(e.getCause()));
            }
        }
        return messages.build().toList();
    }

    private CompletableFuture<?> callConsul(String id, String method, String path, String body) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + consulPort(id) + path))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        return HTTP.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .thenAccept(response -> assertThat(response.statusCode())
                        .as("%s", response.body())
                        .isEqualTo(200));
    }

    private int consulPort(String id) {
        return consulPorts.get(nodes.ids().indexOf(id));
    }

    private void awaitAsserted(ThrowingRunnable assertion) {
        await().atMost(TIMEOUT)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(500))
                .failFast(() -> nodes.processes().forEach(ServerProcess::requireAlive))
                .ignoreExceptions()
                .untilAsserted(assertion);
    }

    private long count(String id, String text) {
        return nodes.log(id).lines().filter(line -> line.contains(text)).count();
    }

    private long liveBytes(String id) {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        String histogram = SystemCommand.run(
                        List.of(jcmd, Long.toString(nodes.process(id).pid()), "GC.class_histogram"))
                .strip();
        log.info("{}", String.join("\n", histogram.lines().limit(30).toList()));
        return Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1));
    }

    private String leader() {
        return await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> status().getHeader().getLeaderId(), id -> !id.isEmpty());
    }

    private StatusResponse status(String id) {
        return AdminServiceGrpc.newBlockingStub(channel(id))
                .withDeadlineAfter(30, TimeUnit.SECONDS)
                .status(StatusRequest.getDefaultInstance());
    }

    /** Skips the back-off of a channel, which grows while its node restarts. */
    private ManagedChannel channel(String id) {
        ManagedChannel channel = channels.computeIfAbsent(
                id,
                any -> NettyChannelBuilder.forTarget(nodes.address(id))
                        .usePlaintext()
                        .directExecutor()
                        .build());
        if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            channel.resetConnectBackoff();
        }
        return channel;
    }
}
