package io.serviceregistry.node.protocol.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.google.protobuf.Message;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.netty.util.AttributeKey;
import io.serviceregistry.node.api.operation.AdmissionControl;
import io.serviceregistry.node.protocol.common.ApiMethodInvoker;
import io.serviceregistry.node.protocol.http.MemoryLimitedResponses;
import io.serviceregistry.node.testkit.ResponseMemoryFixtures;
import io.serviceregistry.proto.v1.ResponseHeader;
import io.serviceregistry.proto.v1.WatchBookmark;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import io.serviceregistry.proto.v1.WatchSnapshot;
import io.serviceregistry.proto.v1.WatchSynced;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that a watch client can disconnect at any time without causing an exception on the thread that all watches share. */
class WatchDisconnectTest {
    private static final List<WatchResponse> STREAM = List.of(
            WatchResponse.newBuilder()
                    .setSnapshot(WatchSnapshot.getDefaultInstance())
                    .build(),
            WatchResponse.newBuilder()
                    .setSynced(WatchSynced.newBuilder()
                            .setHeader(ResponseHeader.newBuilder().setRevision(1)))
                    .build(),
            WatchResponse.newBuilder()
                    .setBookmark(WatchBookmark.newBuilder().setRevision(1))
                    .build());

    private final ResponseJsonPrinter printer = new ResponseJsonPrinter(RestRoutes.SERVICES);
    private final ServiceRequestContext ctx = ServiceRequestContext.of(HttpRequest.of(HttpMethod.GET, "/v1/watch"));

    @BeforeEach
    void reserve() {
        ctx.setAttr(
                AttributeKey.valueOf(MemoryLimitedResponses.class, "RESERVATION"),
                ResponseMemoryFixtures.ample().open("test", () -> {}));
    }

    @Test
    void sseClientMayDisconnectAtAnyStep() {
        disconnectAtEachStep(() -> {
            SseWatchResponse stream = new SseWatchResponse(
                    ctx,
                    printer,
                    new ResumePointTracker(WatchRequest.getDefaultInstance()),
                    new SseReconnectPolicy(false, 0.5));
            return new Opened(stream, stream.response(), stream::start);
        });
    }

    @Test
    void reconnectingEventSourceMayDisconnectWhileRejected() {
        SseWatchResponse stream = new SseWatchResponse(
                ctx,
                printer,
                new ResumePointTracker(WatchRequest.getDefaultInstance()),
                new SseReconnectPolicy(true, 0.5));
        stream.start(new Stream());
        stream.response().abort();
        assertThatCode(() -> stream.onFinish(AdmissionControl.stopping())).doesNotThrowAnyException();
    }

    @Test
    void longPollClientMayDisconnectAtAnyStep() {
        disconnectAtEachStep(() -> {
            LongPollResponse step =
                    new LongPollResponse(ctx, printer, new ResumePointTracker(WatchRequest.getDefaultInstance()));
            return new Opened(step, step.response(), step::start);
        });
    }

    private record Opened(
            ApiMethodInvoker.ResponseReader reader,
            HttpResponse response,
            Consumer<ApiMethodInvoker.StreamingCall> begin) {}

    private interface WatchOpener {
        Opened open();
    }

    private static void disconnectAtEachStep(WatchOpener opener) {
        for (int leavesAt = 0; leavesAt <= STREAM.size(); leavesAt++) {
            Opened opened = opener.open();
            Stream stream = new Stream();
            opened.begin().accept(stream);
            for (int step = 0; step < STREAM.size(); step++) {
                disconnect(opened, step == leavesAt);
                Message next = STREAM.get(step);
                assertThatCode(() -> opened.reader().onNext(next))
                        .as("message %s to a reader that left before message %s", step, leavesAt)
                        .doesNotThrowAnyException();
            }
            disconnect(opened, leavesAt == STREAM.size());
            assertThatCode(() -> opened.reader().onFinish(AdmissionControl.stopping()))
                    .as("the end for a reader that left before message %s", leavesAt)
                    .doesNotThrowAnyException();
            assertThat(stream.cancelled).as("the watch is told").isTrue();
        }
    }

    private static void disconnect(Opened opened, boolean now) {
        if (now) {
            opened.response().abort();
        }
    }

    private static final class Stream implements ApiMethodInvoker.StreamingCall {
        private volatile boolean cancelled;

        @Override
        public void onReady() {}

        @Override
        public void cancel() {
            cancelled = true;
        }
    }
}
