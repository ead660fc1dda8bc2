package io.serviceregistry.node.http.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.google.protobuf.Message;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.netty.util.AttributeKey;
import io.serviceregistry.node.door.SchemaCalls;
import io.serviceregistry.node.http.BudgetedResponses;
import io.serviceregistry.node.service.AdmissionControl;
import io.serviceregistry.node.testkit.ResponseBudgets;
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
class LeavingReadersTest {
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

    private final Answers answers = new Answers(RestRoutes.SERVICES);
    private final ServiceRequestContext ctx = ServiceRequestContext.of(HttpRequest.of(HttpMethod.GET, "/v1/watch"));

    @BeforeEach
    void reserve() {
        ctx.setAttr(
                AttributeKey.valueOf(BudgetedResponses.class, "RESERVATION"),
                ResponseBudgets.ample().open("test", () -> {}));
    }

    @Test
    void theReaderOfAnEventStreamMayGoAtAnyStep() {
        leaveAtEachStep(() -> {
            EventStream stream = new EventStream(
                    ctx, answers, new EventId(WatchRequest.getDefaultInstance()), new EventSource(false, 0.5));
            return new Opened(stream, stream.response(), stream::begin);
        });
    }

    @Test
    void anEventSourceMayLeaveOnceMoreWhileItIsSentAway() {
        EventStream stream = new EventStream(
                ctx, answers, new EventId(WatchRequest.getDefaultInstance()), new EventSource(true, 0.5));
        stream.begin(new Stream());
        stream.response().abort();
        assertThatCode(() -> stream.end(AdmissionControl.stopping())).doesNotThrowAnyException();
    }

    @Test
    void whoPollsMayGoAtAnyStep() {
        leaveAtEachStep(() -> {
            NextStep step = new NextStep(ctx, answers, new EventId(WatchRequest.getDefaultInstance()));
            return new Opened(step, step.response(), step::begin);
        });
    }

    private record Opened(SchemaCalls.Reader reader, HttpResponse response, Consumer<SchemaCalls.Stream> begin) {}

    private interface TestedDoor {
        Opened open();
    }

    private static void leaveAtEachStep(TestedDoor door) {
        for (int leavesAt = 0; leavesAt <= STREAM.size(); leavesAt++) {
            Opened opened = door.open();
            Stream stream = new Stream();
            opened.begin().accept(stream);
            for (int step = 0; step < STREAM.size(); step++) {
                leave(opened, step == leavesAt);
                Message next = STREAM.get(step);
                assertThatCode(() -> opened.reader().next(next))
                        .as("message %s to a reader that left before message %s", step, leavesAt)
                        .doesNotThrowAnyException();
            }
            leave(opened, leavesAt == STREAM.size());
            assertThatCode(() -> opened.reader().end(AdmissionControl.stopping()))
                    .as("the end for a reader that left before message %s", leavesAt)
                    .doesNotThrowAnyException();
            assertThat(stream.cancelled).as("the watch is told").isTrue();
        }
    }

    private static void leave(Opened opened, boolean now) {
        if (now) {
            opened.response().abort();
        }
    }

    private static final class Stream implements SchemaCalls.Stream {
        private volatile boolean cancelled;

        @Override
        public void ready() {}

        @Override
        public void cancel() {
            cancelled = true;
        }
    }
}
