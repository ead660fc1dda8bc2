package io.serviceregistry.node.protocol.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.metrics.CallMetricsRecorder;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.proto.v1.AcquireLockRequest;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.GetInstanceRequest;
import io.serviceregistry.proto.v1.InstanceKey;
import io.serviceregistry.proto.v1.LockServiceGrpc;
import io.serviceregistry.proto.v1.WatchLockRequest;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which call outcomes are reported for metrics, over a real connection. */
class InstrumentedGrpcServiceTest {
    private final List<String> recorded = new CopyOnWriteArrayList<>();
    private final ManualClock clock = new ManualClock();
    private GrpcApiFixture fixture;
    private Server server;
    private ManagedChannel channel;

    @BeforeEach
    void start() throws Exception {
        fixture = GrpcApiFixture.open();
        NettyServerBuilder builder = NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .directExecutor();
        fixture.services.forEach(
                service -> builder.addService(new InstrumentedGrpcService(service, this::operation, clock)));
        builder.intercept(new ServerInterceptor() {
            @Override
            public <Q, R> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
                Context withReservation = Context.current()
                        .withValue(
                                ResponseMemoryInterceptor.RESERVATION, fixture.responseMemory.open("test", () -> {}));
                return Contexts.interceptCall(withReservation, call, headers, next);
            }
        });
        server = builder.build().start();
        channel = NettyChannelBuilder.forAddress("127.0.0.1", server.getPort())
                .usePlaintext()
                .build();
    }

    @AfterEach
    void stop() throws Exception {
        channel.shutdownNow();
        server.shutdownNow();
        fixture.close();
    }

    @Test
    void recordsTheMethodNameAndErrorReason() {
        DiscoveryServiceGrpc.DiscoveryServiceBlockingStub discovery = DiscoveryServiceGrpc.newBlockingStub(channel);
        discovery.discover(DiscoverRequest.newBuilder().setService("payments").build());
        assertThatThrownBy(() -> discovery.getInstance(GetInstanceRequest.newBuilder()
                        .setKey(InstanceKey.newBuilder().setService("payments").setInstanceId("p1"))
                        .build()))
                .isInstanceOf(StatusRuntimeException.class);
        assertThatThrownBy(() -> discovery.discover(
                        DiscoverRequest.newBuilder().setService("no service").build()))
                .isInstanceOf(StatusRuntimeException.class);
        fixture.readiness.notReady(Optional.of("it starts"));
        assertThatThrownBy(() -> discovery.discover(
                        DiscoverRequest.newBuilder().setService("payments").build()))
                .isInstanceOf(StatusRuntimeException.class);
        assertThat(recorded)
                .containsExactly(
                        "grpc Discover answered OK",
                        "grpc GetInstance answered INSTANCE_NOT_FOUND",
                        "grpc Discover answered INVALID_FIELD",
                        "grpc Discover answered NOT_READY");
    }

    @Test
    void recordsNoLatencyForALongPoll() {
        LockServiceGrpc.newBlockingStub(channel)
                .watchLock(WatchLockRequest.newBuilder()
                        .setName("a")
                        .setWaitMillis(1)
                        .build());

        assertThat(recorded).containsExactly("grpc WatchLock closed OK");
    }

    @ParameterizedTest
    @CsvSource({"0, answered", "1, closed"})
    void recordsTheLatencyOfALockRequestOnlyIfItDoesNotWait(long waitMillis, String expected) {
        assertThatThrownBy(() -> LockServiceGrpc.newBlockingStub(channel)
                        .acquireLock(AcquireLockRequest.newBuilder()
                                .setWaitMillis(waitMillis)
                                .build()))
                .isInstanceOf(StatusRuntimeException.class);

        assertThat(recorded).containsExactly("grpc AcquireLock " + expected + " INVALID_FIELD");
    }

    @Test
    void recordsACancelledStreamOnce() {
        ClientCall<WatchRequest, WatchResponse> call =
                channel.newCall(DiscoveryServiceGrpc.getWatchMethod(), CallOptions.DEFAULT);
        call.start(new ClientCall.Listener<>() {}, new Metadata());
        call.request(1);
        call.sendMessage(WatchRequest.newBuilder().addServices("payments").build());
        call.halfClose();
        await().atMost(Duration.ofSeconds(30)).until(() -> fixture.hub.open() == 1);
        assertThat(recorded).isEmpty();
        call.cancel("enough", null);
        await().atMost(Duration.ofSeconds(30)).until(() -> fixture.hub.open() == 0);
        assertThat(recorded).containsExactly("grpc Watch closed CANCELLED");
    }

    private CallMetricsRecorder.OperationRecorder operation(String from, String operation) {
        return new CallMetricsRecorder.OperationRecorder() {
            @Override
            public void onResponse(ApiCaller caller, String outcome, long nanos, String traceparent) {
                recorded.add(from + ' ' + operation + " answered " + outcome);
            }

            @Override
            public void onStreamClosed(ApiCaller caller, String outcome) {
                recorded.add(from + ' ' + operation + " closed " + outcome);
            }
        };
    }
}
