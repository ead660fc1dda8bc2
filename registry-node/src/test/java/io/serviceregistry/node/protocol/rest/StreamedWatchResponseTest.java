package io.serviceregistry.node.protocol.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpObject;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.ImmediateEventExecutor;
import io.serviceregistry.node.net.limits.ResponseMemoryPool;
import io.serviceregistry.node.protocol.http.MemoryLimitedResponses;
import io.serviceregistry.node.testkit.ResponseMemoryFixtures;
import io.serviceregistry.proto.v1.WatchRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.reactivestreams.Subscriber;
import org.reactivestreams.Subscription;

class StreamedWatchResponseTest {
    @Test
    void aPartCountsUntilItHasBeenWrittenToTheSocket() {
        ResponseMemoryPool budget = ResponseMemoryFixtures.ample();
        ServiceRequestContext ctx = ServiceRequestContext.of(HttpRequest.of(HttpMethod.GET, "/v1/watch"));
        ctx.setAttr(AttributeKey.valueOf(MemoryLimitedResponses.class, "RESERVATION"), budget.open("test", () -> {}));
        SseWatchResponse stream = new SseWatchResponse(
                ctx,
                new ResponseJsonPrinter(RestRoutes.SERVICES),
                new ResumePointTracker(WatchRequest.getDefaultInstance()),
                new SseReconnectPolicy(false, 0.5));
        Connection connection = new Connection();
        stream.response().subscribe(connection, ImmediateEventExecutor.INSTANCE);
        stream.write("x".repeat(8_000), false);

        connection.subscription.join().request(2);
        assertThat(connection.received).as("the headers and the part").hasSize(2);
        assertThat(stream.isReady()).isFalse();
        assertThat(budget.usedBytes()).isEqualTo(8_000);

        connection.subscription.join().request(1);
        assertThat(connection.received).hasSize(2);
        assertThat(stream.isReady()).isTrue();
        assertThat(budget.usedBytes()).isZero();
    }

    /** Simulates the HTTP server, which requests the next object when it has written the previous one. */
    private static final class Connection implements Subscriber<HttpObject> {
        final CompletableFuture<Subscription> subscription = new CompletableFuture<>();
        final List<HttpObject> received = new ArrayList<>();

        @Override
        public void onSubscribe(Subscription started) {
            subscription.complete(started);
        }

        @Override
        public void onNext(HttpObject object) {
            received.add(object);
        }

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onComplete() {}
    }
}
