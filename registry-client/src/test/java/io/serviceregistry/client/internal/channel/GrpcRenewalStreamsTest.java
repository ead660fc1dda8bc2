package io.serviceregistry.client.internal.channel;

import static io.serviceregistry.client.testkit.LongAwait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.serviceregistry.client.internal.call.ClusterIdentity;
import io.serviceregistry.client.internal.lease.LeaseRenewer;
import io.serviceregistry.client.testkit.ClientTestSeeds;
import io.serviceregistry.client.testkit.ManualScheduler;
import io.serviceregistry.client.testkit.RecordingRenewalListener;
import io.serviceregistry.client.testkit.ScriptedNode;
import io.serviceregistry.proto.v1.ErrorReason;
import io.serviceregistry.proto.v1.KeepAliveRequest;
import io.serviceregistry.proto.v1.KeepAliveResponse;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests renewals over real sockets, with a manual clock that never reaches a timeout. gRPC callbacks run on the test thread. */
class GrpcRenewalStreamsTest {
    private static final Duration TTL = Duration.ofMinutes(1);
    private static final Duration A_FEW_TICKS = Duration.ofMillis(100);

    /** Permits keepalive pings, as real nodes do. A connection closed for too many pings would also cause a resend and hide a bug. */
    private final ScriptedNode node = new ScriptedNode("n1", server -> server.permitKeepAliveTime(1, TimeUnit.SECONDS));

    private final ScriptedNode next = new ScriptedNode("n2");
    private final List<String> ring = List.of(node.address(), next.address());
    private final Queue<Runnable> callbacks = new ConcurrentLinkedQueue<>();
    private final NodeChannelPool channels = new NodeChannelPool(ring, callbacks::add, null, null, options -> {});
    private final ManualScheduler scheduler = new ManualScheduler();
    private boolean dialsFail;
    private final GrpcRenewalStreams streams = new GrpcRenewalStreams(
            channels, (address, waiter) -> dialsFail, scheduler, () -> 0, (from, response) -> {});
    private final LeaseRenewer renewer =
            new LeaseRenewer(scheduler, streams, () -> ring, new SplittableRandom(ClientTestSeeds.seed()));
    private final RecordingRenewalListener listener = new RecordingRenewalListener(scheduler);

    @BeforeEach
    void connect() {
        streams.deliverTo(renewer, () -> {});
    }

    @AfterEach
    void close() {
        channels.close();
        node.close();
        next.close();
    }

    @Test
    void resendsThePendingRenewalsOfAReplacedStream() {
        node.script(request -> ((KeepAliveRequest) request).getLeaseIds(0) == 2
                ? ScriptedNode.NO_RESPONSE
                : node.defaultResponse(request));
        renew(1);
        eventually(() -> assertThat(listener.renewed).containsExactly(1L));
        renew(2);

        simulateGoAway();
        renew(3); // also sent on a successor stream, which takes over on its response

        eventually(() -> assertThat(listener.renewed).containsExactlyInAnyOrder(1L, 2L, 3L));
        assertThat(node.keepAliveStreams()).isEqualTo(2);
        assertThat(next.received(KeepAliveRequest.class))
                .flatMap(KeepAliveRequest::getLeaseIdsList)
                .containsExactly(2L);
    }

    @Test
    void aRejectedRenewalDoesNotWaitForADialWhileAnOldStreamWorks() {
        renew(1);
        eventually(() -> assertThat(listener.renewed).containsExactly(1L));
        simulateGoAway();
        dialsFail = true;
        node.script(request -> KeepAliveResponse.newBuilder()
                .setCorrelationId(((KeepAliveRequest) request).getCorrelationId())
                .setError(ErrorReason.ERROR_REASON_NO_LEADER)
                .build());

        renew(2);

        eventually(() -> assertThat(listener.renewed).contains(2L));
    }

    @Test
    void replacesAnIdleStreamAfterAMinuteSoThatItHasACurrentToken() {
        streams.openIdle(next.address());
        eventually(() -> assertThat(next.keepAliveStreams()).isOne());

        scheduler.advance(Duration.ofMinutes(1));
        streams.openIdle(next.address());

        eventually(() -> assertThat(next.keepAliveStreams()).isEqualTo(2));
        assertThat(next.received(KeepAliveRequest.class)).isEmpty();
    }

    private void renew(long leaseId) {
        renewer.startRenewing(
                leaseId,
                new ClusterIdentity("cluster", 0),
                TTL.toNanos(),
                scheduler.nowNanos() - TTL.toNanos() / 3,
                listener);
        scheduler.advance(A_FEW_TICKS);
    }

    /** Simulates a GOAWAY for maximum connection age: the channel leaves READY while its streams continue. */
    private void simulateGoAway() {
        ManagedChannel channel = Objects.requireNonNull(channels.channelTo(node.address()));
        AtomicBoolean notified = new AtomicBoolean();
        // runs after the streams' listener
        channel.notifyWhenStateChanged(ConnectivityState.READY, () -> notified.set(true));
        channel.enterIdle();
        eventually(() -> assertThat(notified).isTrue());
    }

    private void eventually(Runnable assertion) {
        await().pollInSameThread().untilAsserted(() -> {
            for (Runnable callback = callbacks.poll(); callback != null; callback = callbacks.poll()) {
                callback.run();
            }
            scheduler.drain();
            assertion.run();
        });
    }
}
