package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.serviceregistry.node.config.cluster.PortType;
import io.serviceregistry.node.metrics.MetricSamples;
import io.serviceregistry.node.protocol.xds.TestXdsClient;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.proto.v1.Endpoint;
import io.serviceregistry.proto.v1.InstanceKey;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegisterResponse;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.RenewRequest;
import io.serviceregistry.proto.v1.UpdateRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node whose 1,000 xDS streams follow a service of 1,000 instances that changes 50 times a second: 1.7 GB/s without a limit. */
@LongForm
class XdsLoadClusterTest {
    private static final int STREAMS = 1_000;
    private static final int INSTANCES = 1_000;
    private static final int CHANNELS = 4;
    private static final long TTL_MILLIS = 10_000;

    /** The changes last for one and a half TTLs. */
    private static final int CHANGES = 750;

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final LongAdder receivedBytes = new LongAdder();

    @Test
    void responsesStayWithinTheRateLimitAndNoLeaseExpires(@TempDir Path directory) throws Exception {
        ScheduledExecutorService threads = Executors.newScheduledThreadPool(2);
        List<ManagedChannel> channels = new ArrayList<>();
        try (InProcessCluster nodes =
                new InProcessCluster(1, directory, "xds: {enabled: true}\n" + InProcessCluster.QUICK_STOP)) {
            await().atMost(TIMEOUT)
                    .untilAsserted(
                            () -> assertThat(nodes.status("n1").getReady()).isTrue());
            RenewRequest renewal =
                    RenewRequest.newBuilder().addAllLeaseIds(register(nodes)).build();
            Future<?> renewing = threads.scheduleAtFixedRate(
                    () -> {
                        var unused = nodes.registration("n1").renew(renewal);
                    },
                    0,
                    2,
                    TimeUnit.SECONDS);
            for (int i = 0; i < CHANNELS; i++) {
                channels.add(NettyChannelBuilder.forAddress("127.0.0.1", nodes.port("n1", PortType.GRPC))
                        .usePlaintext()
                        .build());
            }

            long startNanos = System.nanoTime();
            Subscriber silent = new Subscriber(channels.get(0), false);
            List<Subscriber> streams = IntStream.range(0, STREAMS)
                    .mapToObj(i -> new Subscriber(channels.get(i % CHANNELS), true))
                    .toList();
            change(nodes, threads);
            long bytes = receivedBytes.sum();
            double seconds = (System.nanoTime() - startNanos) / 1e9;

            // A quarter of a second is the permitted burst, and the margin covers the response that exceeds it.
            assertThat(bytes).isLessThan((long)
                    ((seconds + 0.3) * nodes.config("n1").xds().maxBytesPerSecond()));
            try (TestXdsClient late = new TestXdsClient(nodes.channel("n1")).subscribe(TestXdsClient.EDS, "load")) {
                String newest = newestVersion(late);
                await().atMost(TIMEOUT).until(() -> streams.stream().allMatch(stream -> stream.version.equals(newest)));
            }
            assertThat(streams).allMatch(stream -> stream.status == null);
            assertThat(silent.responses).hasValue(1);
            assertThat(renewing).as("the renewals have not failed").isNotDone();
            MetricSamples metrics = MetricSamples.parse(new ClusterHttpClient(nodes)
                    .send("GET", "n1", "/metrics", "")
                    .body());
            assertThat(metrics.sum("registry_changes_total", "reason", "lapsed"))
                    .isZero();
            assertThat(nodes.faults()).isEmpty();
        } finally {
            threads.shutdownNow();
            channels.forEach(ManagedChannel::shutdownNow);
        }
    }

    private static List<Long> register(InProcessCluster nodes) throws Exception {
        List<Future<RegisterResponse>> calls = new ArrayList<>();
        for (int i = 0; i < INSTANCES; i++) {
            RegisterRequest.Builder request = RegisterRequest.newBuilder();
            request.getInstanceBuilder()
                    .setKey(key(i))
                    .addEndpoints(Endpoint.newBuilder()
                            .setUri("grpc://10.100." + (100 + i / 100) + '.' + (100 + i % 100) + ":8080"))
                    .getLeaseBuilder()
                    .setTtlMillis(TTL_MILLIS);
            calls.add(RegistrationServiceGrpc.newFutureStub(nodes.channel("n1")).register(request.build()));
        }
        List<Long> leases = new ArrayList<>();
        for (Future<RegisterResponse> call : calls) {
            leases.add(call.get().getLeaseId());
        }
        return leases;
    }

    /** Doubles the weight of one more instance every 20 ms. */
    private static void change(InProcessCluster nodes, ScheduledExecutorService threads) throws Exception {
        List<Future<? extends Future<?>>> calls = new ArrayList<>();
        for (int i = 0; i < CHANGES; i++) {
            UpdateRequest request =
                    UpdateRequest.newBuilder().setKey(key(i)).setWeight(200).build();
            calls.add(threads.schedule(
                    () -> RegistrationServiceGrpc.newFutureStub(nodes.channel("n1"))
                            .update(request),
                    20L * i,
                    TimeUnit.MILLISECONDS));
        }
        for (Future<? extends Future<?>> call : calls) {
            call.get().get();
        }
    }

    /** Returns the version of the first response that has all changes. */
    private static String newestVersion(TestXdsClient client) {
        while (true) {
            var response = client.accept(TestXdsClient.EDS);
            if (response.at("/resources/0/endpoints/1/lb_endpoints").size() == CHANGES) {
                return response.get("version_info").asText();
            }
        }
    }

    private static InstanceKey key(int number) {
        return InstanceKey.newBuilder()
                .setService("load")
                .setInstanceId("i" + number)
                .build();
    }

    /** A stream that retains only the version of its last response. */
    private final class Subscriber extends ClientCall.Listener<ByteString> {
        final AtomicInteger responses = new AtomicInteger();
        volatile String version = "";
        volatile Status status;
        private final ClientCall<ByteString, ByteString> call;
        private final boolean acknowledges;

        Subscriber(Channel channel, boolean acknowledges) {
            this.call = channel.newCall(TestXdsClient.METHOD, CallOptions.DEFAULT);
            this.acknowledges = acknowledges;
            call.start(this, new Metadata());
            call.sendMessage(TestXdsClient.endpointsRequest("load", ByteString.EMPTY));
            call.request(Integer.MAX_VALUE);
        }

        @Override
        public void onMessage(ByteString response) {
            receivedBytes.add(response.size());
            responses.incrementAndGet();
            version = TestXdsClient.version(response);
            if (acknowledges) {
                call.sendMessage(TestXdsClient.endpointsRequest("load", response));
            }
        }

        @Override
        public void onClose(Status closed, Metadata trailers) {
            status = closed;
        }
    }
}
