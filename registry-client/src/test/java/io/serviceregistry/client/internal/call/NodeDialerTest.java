package io.serviceregistry.client.internal.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ConnectivityState;
import io.grpc.Status;
import io.serviceregistry.client.UnavailableException;
import io.serviceregistry.client.WatchListener;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.client.internal.concurrent.ListenerNotifier;
import io.serviceregistry.client.internal.lease.LeaseRenewer;
import io.serviceregistry.client.internal.watch.ReconnectingWatch;
import io.serviceregistry.client.internal.watch.WatchDependencies;
import io.serviceregistry.client.internal.watch.WatchListenerAdapter;
import io.serviceregistry.client.testkit.ClientTestSeeds;
import io.serviceregistry.client.testkit.FakeNodeTransport;
import io.serviceregistry.client.testkit.FakeRenewalStreams;
import io.serviceregistry.client.testkit.FakeWatchStreams;
import io.serviceregistry.client.testkit.ManualScheduler;
import io.serviceregistry.client.testkit.RecordingRenewalListener;
import io.serviceregistry.node.testkit.RealSocketErrors;
import io.serviceregistry.proto.v1.StatusResponse;
import java.net.ConnectException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the dials of a client with a lease, watches and calls, against fake nodes in virtual time. */
class NodeDialerTest {
    private static final ConnectException REFUSED = RealSocketErrors.refusedConnection();
    private static final Duration TTL = Duration.ofSeconds(15);
    private static final Duration ATTEMPT = Duration.ofSeconds(2);
    private static final Duration MOMENT = Duration.ofMillis(50);

    private enum Port {
        UNREACHABLE,
        REFUSES,
        QUEUES,
        ACCEPTS
    }

    private final SplittableRandom random = new SplittableRandom(ClientTestSeeds.seed());

    @Test
    void renewalsWatchesAndCallsShareOneDialAndResumeTogether() {
        Client client = new Client(3, Port.QUEUES);
        client.renewNow(TTL);
        client.watch();
        client.watch();
        var call = client.call();
        client.time.advance(Duration.ofSeconds(1));
        assertThat(client.watches.opened()).isEmpty();

        client.set(0, Port.ACCEPTS);
        client.time.advance(MOMENT);

        assertThat(client.dialed).containsExactly(client.node(0));
        assertThat(client.lease.renewals).isOne();
        assertThat(client.watches.opened()).hasSize(2);
        assertThat(call).isCompleted();
    }

    @Test
    void leavesADeadNodeAtOnceAndAHungOneAfterANinthOfTheTtl() {
        Client client = new Client(3, Port.ACCEPTS);
        client.set(0, Port.REFUSES);
        client.set(1, Port.QUEUES);
        client.renewNow(TTL);
        client.time.advance(MOMENT);
        assertThat(client.dialed).hasSize(2);

        client.time.advance(TTL.dividedBy(9));

        assertThat(client.lease.renewals).isOne();
        assertThat(client.lease.unreachableCount).isZero();
        assertThat(client.handshakes.get(client.node(1))).isCancelled();
    }

    @Test
    void anOutageCostsAboutOneDialASecondWhateverTheNumberOfWatches() {
        Client client = new Client(3, Port.REFUSES);
        client.renewNow(TTL);
        var watches = Stream.generate(client::watch).limit(50).toList();
        client.time.advance(MOMENT);
        assertThat(client.lease.unreachableCount).isPositive();
        assertThat(watches)
                .allSatisfy(watch -> assertThat(watch.state().toString()).contains(REFUSED.getMessage()));

        client.time.advance(Duration.ofMinutes(1));

        assertThat(client.dialed).hasSizeBetween(36, 76);
    }

    @Test
    void waitsForOneStartingNodeAfterAnOutage() {
        Client client = new Client(3, Port.REFUSES);
        client.renewNow(TTL);
        client.watch();
        client.time.advance(TTL);
        IntStream.range(0, 3).forEach(node -> client.set(node, Port.REFUSES)); // ends a dial that is in flight
        client.dialed.clear();
        IntStream.range(0, 3).forEach(node -> client.set(node, Port.QUEUES));

        client.time.advance(TTL.dividedBy(2).minus(MOMENT));

        assertThat(client.dialed).hasSize(1);
        client.time.advance(TTL);
        assertThat(client.dialed)
                .as("two of three nodes include one of every quorum")
                .hasSize(2);
    }

    @Test
    void doesNotWaitForAHungNodeAfterAnOutageOfItsOwnNetwork() {
        Client client = new Client(3, Port.UNREACHABLE);
        client.renewNow(TTL);
        client.time.advance(MOMENT);
        client.set(0, Port.QUEUES);
        client.set(1, Port.ACCEPTS);

        client.time.advance(TTL.multipliedBy(2).dividedBy(9));

        assertThat(client.lease.renewals).isOne();
    }

    /**
     * The cluster keeps running behind the firewall, and the lease has half of its TTL left when the outage starts. Behind a sidecar, the
     * handshake with a hung node completes.
     */
    @ParameterizedTest
    @EnumSource(names = {"QUEUES", "ACCEPTS"})
    void renewsInTimeAfterAFirewallHasRefusedAllNodesAlthoughAMinorityHangs(Port hungPort) {
        for (int run = 0; run < 300; run++) {
            int nodes = random.nextBoolean() ? 3 : 5;
            Duration ttl = Duration.ofSeconds(random.nextInt(5, 60));
            Duration outage = ttl.multipliedBy(random.nextInt(2, 15)).dividedBy(100);
            Client client = new Client(nodes, Port.REFUSES);
            client.renewNow(ttl);
            client.time.advance(outage);
            List<Integer> order =
                    new ArrayList<>(IntStream.range(0, nodes).boxed().toList());
            Collections.shuffle(order, new Random(random.nextLong()));
            List<Integer> hung = order.subList(0, nodes / 2);
            hung.forEach(node -> client.streams.behavior(client.node(node), FakeRenewalStreams.Behavior.HANGS));
            order.forEach(node -> client.set(node, hung.contains(node) ? hungPort : Port.ACCEPTS));

            client.time.advance(ttl.dividedBy(2).minus(outage));

            assertThat(client.lease.renewals)
                    .as("seed %s, run %s", ClientTestSeeds.seed(), run)
                    .isPositive();
        }
    }

    /** Two thirds of the TTL are left when registry time resumes. */
    @Test
    void renewsInTimeAfterAnOutageAlthoughAMinorityHangsOrStaysDown() {
        for (int run = 0; run < 300; run++) {
            int nodes = random.nextBoolean() ? 3 : 5;
            Duration ttl = Duration.ofSeconds(random.nextInt(2, 60));
            Client client = new Client(nodes, Port.REFUSES);
            client.renewNow(ttl);
            List<Integer> order =
                    new ArrayList<>(IntStream.range(0, nodes).boxed().toList());
            Collections.shuffle(order, new Random(random.nextLong()));
            for (int node : order) {
                client.time.advance(Duration.ofMillis(random.nextInt(8_000)));
                client.set(node, random.nextBoolean() ? Port.QUEUES : Port.REFUSES);
            }
            order.stream().skip(nodes / 2).forEach(node -> client.set(node, Port.ACCEPTS));

            client.time.advance(ttl.multipliedBy(2).dividedBy(3));

            assertThat(client.lease.renewals)
                    .as("seed %s, run %s", ClientTestSeeds.seed(), run)
                    .isPositive();
        }
    }

    @Test
    void aCallFailsAtItsDeadlineWithTheCauseAndEndsTheDials() {
        Client client = new Client(3, Port.REFUSES);
        var call = client.call();
        client.time.advance(Duration.ofSeconds(10).plus(MOMENT));
        assertThatThrownBy(() -> call.getNow(null))
                .hasCauseInstanceOf(UnavailableException.class)
                .hasMessageContaining(REFUSED.getMessage());

        client.dialed.clear();
        client.time.advance(Duration.ofMinutes(5));
        assertThat(client.dialed).isEmpty();
    }

    @Test
    void replacesAHandshakeThatNeverEnds() {
        Client client = new Client(1, Port.QUEUES);
        client.watch();
        client.time.advance(Duration.ofNanos(NodeDialer.MAX_HANDSHAKE_NANOS).minus(MOMENT));
        assertThat(client.dialed).hasSize(1);
        client.time.advance(Duration.ofSeconds(6));
        assertThat(client.dialed).hasSize(2);
    }

    private final class Client {
        final ManualScheduler time = new ManualScheduler();
        final List<String> dialed = new ArrayList<>();
        final Map<String, CompletableFuture<Boolean>> handshakes = new HashMap<>();
        final RecordingRenewalListener lease = new RecordingRenewalListener(time);
        final FakeRenewalStreams streams = new FakeRenewalStreams(time);
        final FakeWatchStreams watches = new FakeWatchStreams();
        private final Map<String, Port> ports = new HashMap<>();
        private final Backoff backoff = new Backoff(Duration.ofMillis(200), Duration.ofSeconds(5), random);
        private final NodeSelector selector;
        private final NodeDialer dialer;

        Client(int nodes, Port port) {
            selector = new NodeSelector(
                    IntStream.range(0, nodes).mapToObj(i -> "n" + i + ":1").toList(), new Random(1));
            selector.ring().forEach(address -> ports.put(address, port));
            dialer = new NodeDialer(selector, this::connect, time, random, ATTEMPT);
        }

        String node(int index) {
            return selector.ring().get(index);
        }

        void set(int index, Port port) {
            ports.put(node(index), port);
            respond(node(index));
        }

        void renewNow(Duration ttl) {
            LeaseRenewer renewer = new LeaseRenewer(time, streams, selector::ringFromPreferred, random);
            streams.deliverTo(renewer);
            streams.waitAt(dialer);
            renewer.startRenewing(
                    1, ClusterIdentity.UNKNOWN, ttl.toNanos(), time.nowNanos() - ttl.toNanos() / 2, lease);
        }

        ReconnectingWatch watch() {
            var env = new WatchDependencies(
                    time, watches, selector, backoff, InstantSource.system(), ended -> {}, () -> 0, () -> {}, dialer);
            var watch = new ReconnectingWatch(
                    WatchQuery.of("default/payments"),
                    new WatchListenerAdapter(
                            new WatchListener() {}, new ListenerNotifier(Runnable::run, Runnable::run)),
                    env);
            watch.start();
            return watch;
        }

        CompletableFuture<StatusResponse> call() {
            FakeNodeTransport nodes = new FakeNodeTransport(time);
            nodes.node(node(0), request -> FakeNodeTransport.response(StatusResponse.getDefaultInstance()));
            long now = time.nowNanos();
            return new CallExecutor(
                            nodes,
                            dialer,
                            selector,
                            time,
                            Runnable::run,
                            backoff,
                            new RegistryTimeTracker(),
                            new RpcCounters(),
                            List.of())
                    .call(
                            RequestIdTimeSource.statusCall(),
                            new CallTimeLimits(now, now + 5 * ATTEMPT.toNanos(), ATTEMPT.toNanos()));
        }

        private CompletableFuture<?> connect(String address) {
            dialed.add(address);
            handshakes.put(address, new CompletableFuture<>());
            time.schedule(1_000_000, () -> respond(address));
            return handshakes.get(address);
        }

        private void respond(String address) {
            CompletableFuture<Boolean> handshake = handshakes.get(address);
            if (handshake != null && (ports.get(address) == Port.REFUSES || ports.get(address) == Port.UNREACHABLE)) {
                ConnectException cause =
                        ports.get(address) == Port.REFUSES ? REFUSED : new ConnectException("Network is unreachable");
                handshake.completeExceptionally(new AttemptFailure(
                        Status.UNAVAILABLE.withDescription(cause.getMessage()).withCause(cause), null, false));
            } else if (handshake != null && ports.get(address) == Port.ACCEPTS && handshake.complete(true)) {
                selector.onConnectionState(address, ConnectivityState.READY);
            }
        }
    }
}
