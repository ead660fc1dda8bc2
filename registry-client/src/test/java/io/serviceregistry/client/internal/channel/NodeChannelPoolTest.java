package io.serviceregistry.client.internal.channel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallExecutorSupplier;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.serviceregistry.client.testkit.ScriptedNode;
import io.serviceregistry.internal.HostNameResolver;
import io.serviceregistry.internal.LastKnownHostResolver;
import io.serviceregistry.node.testkit.DisconnectingServer;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.DeregisterRequest;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.proto.v1.StatusResponse;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests connections to nodes, including the unusual host names that container runtimes assign. */
@Timeout(60)
@SuppressWarnings("deprecation") // gRPC has no other way to set a resolver per channel
class NodeChannelPoolTest {

    /** Runs its script off the event loop, so that the script may block. */
    private final ScriptedNode node = new ScriptedNode(
            "n1",
            server -> server.callExecutor(new ServerCallExecutorSupplier() {
                @Override
                public <Q, R> Executor getExecutor(ServerCall<Q, R> call, Metadata headers) {
                    return ForkJoinPool.commonPool();
                }
            }));

    private final int port = NodeAddress.of(node.address()).port();

    @AfterEach
    void stop() {
        node.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"registry_n1", "-n1-", "n1.example", "[2001:db8::7]", "[fe80::7%eth0]"})
    void connectsToAnyHostNameThatResolves(String host) {
        String known = host.replaceAll("[\\[\\]]", "");
        try (NodeChannelPool channels = channels(requested -> loopbackIf(requested.equals(known)))) {
            assertThat(status(channels, host + ':' + port).join().getReady()).isTrue();
        }
    }

    @Test
    void anUnknownNameFailsTheAttempt() {
        try (NodeChannelPool channels = channels(requested -> loopbackIf(false))) {
            assertThatThrownBy(() -> status(channels, "registry_n1:" + port).join())
                    .isInstanceOf(CompletionException.class)
                    .hasMessageContaining("the host of registry_n1:" + port + " cannot be resolved");
        }
    }

    @Test
    void aCallThatStartsAfterItsConnectionFailedReportsTheCause() {
        try (NodeChannelPool channels = channels(requested -> loopbackIf(false))) {
            ManagedChannel channel = Objects.requireNonNull(channels.channelTo("registry_n1:" + port));
            var call = channel.newCall(AdminServiceGrpc.getStatusMethod(), CallOptions.DEFAULT);
            await().untilAsserted(() -> assertThat(channels.size()).isZero());

            assertThatThrownBy(() -> ClientCalls.blockingUnaryCall(call, StatusRequest.getDefaultInstance()))
                    .hasMessageContaining("UNAVAILABLE")
                    .hasMessageNotContaining("shutdown");
            await().untilAsserted(() -> assertThat(channel.isShutdown()).isTrue());
        }
    }

    @Test
    void unknownHostLogsNoGrpcWarningAndRecovers() {
        Queue<LogRecord> warnings = new ConcurrentLinkedQueue<>();
        Handler listener = new Handler() {
            @Override
            public void publish(LogRecord entry) {
                // The server of an earlier test may still be logging its shutdown.
                if (!entry.getLoggerName().contains("NettyServer")) {
                    warnings.add(entry);
                }
            }

            @Override
            public void flush() {}

            @Override
            public void close() {}
        };
        Logger grpc = Logger.getLogger("io.grpc");
        grpc.addHandler(listener);
        AtomicBoolean isKnown = new AtomicBoolean();
        try (NodeChannelPool channels = channels(requested -> loopbackIf(isKnown.get()))) {
            for (int i = 0; i < 20; i++) {
                assertThat(status(channels, "registry_n1:" + port)).failsWithin(Duration.ofSeconds(30));
            }
            assertThat(warnings).isEmpty();
            isKnown.set(true);
            await().untilAsserted(() ->
                    assertThat(status(channels, "registry_n1:" + port)).succeedsWithin(Duration.ofSeconds(30)));
        } finally {
            grpc.removeHandler(listener);
        }
    }

    @Test
    void reconnectsToTheLastKnownAddressIfDnsFails() {
        AtomicBoolean namesAreServed = new AtomicBoolean(true);
        try (NodeChannelPool channels = channels(requested -> loopbackIf(namesAreServed.get()))) {
            assertThat(status(channels, "registry_n1:" + port).join().getReady())
                    .isTrue();
            namesAreServed.set(false);
            channels.closeAllExcept(List.of());
            assertThat(status(channels, "registry_n1:" + port).join().getReady())
                    .isTrue();
        }
    }

    @Test
    void attemptsSkipReconnectBackoffAndReachARestartedNode() throws Exception {
        ConditionFactory polling = await().pollInterval(Duration.ofMillis(10)).atMost(Duration.ofSeconds(50));
        node.stop();
        try (NodeChannelPool channels = channels(requested -> loopbackIf(true))) {
            try (DisconnectingServer down = new DisconnectingServer(port)) {
                polling.untilAsserted(() -> {
                    assertThat(status(channels, node.address())).failsWithin(Duration.ofSeconds(30));
                    assertThat(down.connections())
                            .isGreaterThanOrEqualTo(DisconnectingServer.MORE_THAN_GRPC_BACKOFF_ALLOWS);
                });
            }
            node.restart();
            polling.untilAsserted(
                    () -> assertThat(status(channels, node.address())).succeedsWithin(Duration.ofSeconds(30)));
        }
    }

    @Test
    void closesAConnectionOnlyIfItIsUnusedAndNotPreferred() {
        long minute = TimeUnit.MINUTES.toNanos(1);
        try (NodeChannelPool channels = channels(requested -> loopbackIf(true))) {
            assertThat(channels.hasConnected()).isFalse();
            status(channels, "preferred:" + port).join();
            await().until(channels::hasConnected);
            status(channels, "unused:" + port).join();
            startUnreadWatch(channels, "watched:" + port);
            await().untilAsserted(() -> assertThat(node.connections()).isEqualTo(3));
            channels.closeUnusedExcept("preferred:" + port, 0);
            channels.closeUnusedExcept("preferred:" + port, minute);
            assertThat(channels.size()).isEqualTo(2);
            await().untilAsserted(() -> assertThat(node.connections()).isEqualTo(2));
        }
    }

    @Test
    void anEstablishedStreamDoesNotKeepADiscardedChannelReconnecting() {
        node.script(request ->
                request instanceof WatchRequest ? WatchResponse.getDefaultInstance() : node.defaultResponse(request));
        try (NodeChannelPool channels = channels(requested -> loopbackIf(true))) {
            ManagedChannel channel = Objects.requireNonNull(channels.channelTo(node.address()));
            startUnreadWatch(channels, node.address());

            channels.closeAllExcept(List.of());

            await().untilAsserted(() -> assertThat(channel.isShutdown()).isTrue());
            assertThat(channel.isTerminated()).isFalse();
        }
    }

    @Test
    void aWriteFinishesOnAReplacedConnection() {
        CompletableFuture<Boolean> committed = new CompletableFuture<>();
        node.script(request -> {
            if (request instanceof DeregisterRequest) {
                committed.join();
            }
            return node.defaultResponse(request);
        });
        try (NodeChannelPool channels = channels(requested -> loopbackIf(true))) {
            var write = channels.send(
                    node.address(),
                    RegistrationServiceGrpc.getDeregisterMethod(),
                    DeregisterRequest.getDefaultInstance(),
                    TimeUnit.SECONDS.toNanos(30));
            await().until(() -> !node.received(DeregisterRequest.class).isEmpty());

            replaceConnection(channels);
            committed.complete(true);

            assertThat(write).succeedsWithin(Duration.ofSeconds(30));
        } finally {
            committed.complete(true);
        }
    }

    @Test
    void dedicatedWatchConnectionsAreReplacedWithTheSharedOne() {
        try (NodeChannelPool channels = channels(requested -> loopbackIf(true))) {
            WatchConnectionPool watches = new WatchConnectionPool(channels);
            for (int i = 0; i < WatchConnectionPool.MAX_STREAMS; i++) {
                watches.acquireSlot(node.address());
            }
            WatchConnectionPool.Connection dedicated = watches.acquireSlot(node.address());
            ManagedChannel former = Objects.requireNonNull(dedicated.channel());
            ManagedChannel unrelated = Objects.requireNonNull(channels.openDedicated("other:" + port));

            replaceConnection(channels);

            assertThat(former.isShutdown()).isTrue();
            assertThat(unrelated.isShutdown()).isFalse();
            assertThat(Objects.requireNonNull(dedicated.channel()).isShutdown()).isFalse();
        }
    }

    @Test
    void closesAPendingHandshakeThatNoCallNeeds() throws Exception {
        try (ServerSocket busy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                NodeChannelPool channels = channels(requested -> loopbackIf(true))) {
            CompletableFuture<StatusResponse> call = status(channels, "busy:" + busy.getLocalPort());
            try (Socket queued = busy.accept()) {
                queued.setSoTimeout(30_000);
                call.cancel(false);
                AtomicInteger nanos = new AtomicInteger();
                await().untilAsserted(() -> {
                    channels.closeUnusedExcept(node.address(), nanos.incrementAndGet());
                    assertThat(channels.size()).isZero();
                });
                queued.getInputStream().readAllBytes(); // returns once the client has closed the socket
            }
        }
    }

    @Test
    void unreadWatchesDoNotBlockTheirConnection() {
        WatchResponse.Builder large = WatchResponse.newBuilder();
        large.getSyncedBuilder().getHeaderBuilder().setNodeId("x".repeat(12 << 20)); // exceeds gRPC's largest window
        node.script(request -> request instanceof WatchRequest ? large.build() : node.defaultResponse(request));
        try (NodeChannelPool channels = channels(requested -> loopbackIf(true))) {
            startUnreadWatch(channels, node.address());
            startUnreadWatch(channels, node.address());
            for (int i = 0; i < 50; i++) {
                assertThat(status(channels, node.address())).succeedsWithin(Duration.ofSeconds(30));
            }
            assertThat(node.received(WatchRequest.class)).hasSize(2);
            assertThat(node.connections()).isEqualTo(1);
        }
    }

    @Test
    void channelSurvivesAFailureToCreateAThread() {
        AtomicInteger failuresLeft = new AtomicInteger(1);
        NodeAddress address = NodeAddress.of("registry_n1:" + port);
        ManagedChannel channel = NettyChannelBuilder.forTarget(HostNameResolver.target(address.destination()))
                .nameResolverFactory(HostNameResolver.of(
                        address.destination(), new LastKnownHostResolver(requested -> loopbackIf(true))))
                .offloadExecutor(task -> {
                    if (failuresLeft.getAndDecrement() > 0) {
                        throw new OutOfMemoryError("unable to create native thread");
                    }
                    task.run();
                })
                .usePlaintext()
                .build();
        try {
            StatusResponse answer = AdminServiceGrpc.newBlockingStub(channel)
                    .withWaitForReady()
                    .withDeadlineAfter(30, TimeUnit.SECONDS)
                    .status(StatusRequest.getDefaultInstance());
            assertThat(answer.getReady()).isTrue();
        } finally {
            channel.shutdownNow();
        }
    }

    private void replaceConnection(NodeChannelPool channels) {
        CompletableFuture<Boolean> replaced = new CompletableFuture<>();
        channels.replaceIf(node.address(), TimeUnit.SECONDS.toNanos(30), status -> true, () -> replaced.complete(true));
        assertThat(replaced).succeedsWithin(Duration.ofSeconds(30));
    }

    private static void startUnreadWatch(NodeChannelPool channels, String address) {
        var call = Objects.requireNonNull(channels.channelTo(address))
                .newCall(DiscoveryServiceGrpc.getWatchMethod(), CallOptions.DEFAULT);
        call.start(new ClientCall.Listener<>() {}, new Metadata());
        call.sendMessage(WatchRequest.getDefaultInstance());
        call.halfClose();
    }

    private static NodeChannelPool channels(LastKnownHostResolver.HostLookup hosts) {
        return new NodeChannelPool(List.of(), Runnable::run, null, null, options -> {}, hosts);
    }

    private static CompletableFuture<StatusResponse> status(NodeChannelPool channels, String address) {
        return channels.send(
                address,
                AdminServiceGrpc.getStatusMethod(),
                StatusRequest.getDefaultInstance(),
                TimeUnit.SECONDS.toNanos(30));
    }

    private static InetAddress[] loopbackIf(boolean known) throws UnknownHostException {
        if (!known) {
            throw new UnknownHostException("nobody");
        }
        return InetAddress.getAllByName("localhost");
    }
}
