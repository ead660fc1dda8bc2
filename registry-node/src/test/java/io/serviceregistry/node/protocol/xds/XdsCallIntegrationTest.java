package io.serviceregistry.node.protocol.xds;

import static io.serviceregistry.node.protocol.xds.TestXdsClient.EDS;
import static io.serviceregistry.node.protocol.xds.TestXdsClient.LDS;
import static io.serviceregistry.node.testkit.ErrorConditions.errorCode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.MethodDescriptor;
import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.auth.RequestCredentials;
import io.serviceregistry.node.net.limits.MemoryReservation;
import io.serviceregistry.node.net.tls.ClientCertificateIdentity;
import io.serviceregistry.node.protocol.common.BidiStreamMethod;
import io.serviceregistry.node.protocol.grpc.GrpcApiFixture;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import javax.net.ssl.SSLSession;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that an xDS call holds only bounded resources, and frees them however it ends. */
class XdsCallIntegrationTest {
    private GrpcApiFixture fixture;

    @BeforeEach
    void open() throws Exception {
        fixture = GrpcApiFixture.open();
    }

    @AfterEach
    void close() throws Exception {
        fixture.close();
    }

    @Test
    void aStreamThatGrpcClosesForAnUnreadableRequestFreesItsWatch() {
        ClientInterceptor gzip = new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(
                    MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                return next.newCall(method, options.withCompression("gzip"));
            }
        };
        TestXdsClient client = new TestXdsClient(ClientInterceptors.intercept(fixture.channel(""), gzip));
        client.subscribe(LDS, "orders").next(LDS);

        client.send(ByteString.copyFrom(new byte[GrpcApiFixture.LIMITS.maxRequestBytes() + 1]));

        assertThat(client.awaitStatus()).doesNotStartWith("OK");
        eventually()
                .until(() -> fixture.hub.open() == 0 && fixture.xds.counters().streams() == 0);
    }

    @Test
    void theMemoryOfRequestsThatWaitForTheThreadIsLimited() {
        XdsMessageWriter large = XdsMessageWriter.message().add(XdsField.REQUEST_TYPE, EDS);
        IntStream.range(0, 1_000).forEach(i -> large.add(XdsField.REQUEST_NAMES, "x".repeat(250) + i));
        CompletableFuture<Void> resume = new CompletableFuture<>();
        fixture.xds.execute(resume::join);
        List<FakeCall> calls = List.of(new FakeCall(null), new FakeCall(null), new FakeCall(null));

        calls.forEach(call -> call.listener.onRequest(large.toByteString()));
        resume.complete(null);

        assertThat(calls.get(2).awaitError())
                .has(errorCode(ErrorCode.TOO_MANY_WATCHES))
                .hasMessageStartingWith("xDS requests use their memory limit");
        calls.forEach(call -> call.listener.onClose());
        FakeCall later = new FakeCall(null);
        later.listener.onRequest(large.toByteString());
        eventually().until(() -> later.responses.get() == 1);
    }

    @Test
    void memoryThatIsGrantedForACancelledSubscriptionIsFreed() {
        MemoryReservation other = fixture.responseMemory.open("another caller", () -> {});
        assertThat(other.tryReservePart(GrpcApiFixture.RESPONSE_MEMORY_BYTES, () -> {}))
                .isTrue();
        TestXdsClient client = new TestXdsClient(fixture.channel(""))
                .subscribe(EDS, IntStream.range(0, 20).mapToObj(i -> "s" + i).toArray(String[]::new));
        eventually().until(() -> fixture.responseMemory.waiting() == 1);
        client.subscribe(EDS).subscribe(LDS, "orders").next(LDS);

        other.close();

        eventually().until(() -> fixture.responseMemory.waiting() == 0 && fixture.responseMemory.usedBytes() == 0);
    }

    @Test
    void anIdleStreamClosesWithoutWithdrawingResourcesWhenItsCertificateExpires() {
        Optional<ClientCertificateIdentity> certificate =
                Optional.of(new ClientCertificateIdentity("spiffe://test/shop", fixture.clock.wallMillis() + 1_000));
        // A session caches the identity of its certificate, and nothing else of it is read.
        FakeCall call = new FakeCall((SSLSession) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {SSLSession.class}, (proxy, method, args) -> certificate));
        call.listener.onRequest(TestXdsClient.endpointsRequest("orders", ByteString.EMPTY));
        eventually().until(() -> call.responses.get() == 1);

        fixture.xds.execute(() -> fixture.clock.jump(Duration.ofSeconds(2)));

        assertThat(call.awaitError()).hasMessageContaining("spiffe://test/shop");
        assertThat(call.responses).hasValue(1);
        assertThat(fixture.hub.open()).isZero();
    }

    private static ConditionFactory eventually() {
        return await().pollInterval(Duration.ofMillis(2)).atMost(Duration.ofSeconds(30));
    }

    /** A call without a transport, whose requests the test delivers on its own thread. */
    private final class FakeCall implements BidiStreamMethod.Call {
        final AtomicInteger responses = new AtomicInteger();
        private final CompletableFuture<Throwable> error = new CompletableFuture<>();
        final BidiStreamMethod.Listener listener;

        FakeCall(@Nullable SSLSession session) {
            listener = fixture.xds.open(
                    new ApiCaller("127.0.0.1", Duration.ofSeconds(30), RequestCredentials.of(List.of(), session)),
                    fixture.responseMemory.open("test", () -> {}),
                    this);
        }

        Throwable awaitError() {
            return error.orTimeout(30, TimeUnit.SECONDS).join();
        }

        @Override
        public void requestNext() {}

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void send(ByteString response) {
            responses.incrementAndGet();
        }

        @Override
        public void close(@Nullable Throwable cause) {
            error.complete(cause);
        }
    }
}
