package io.serviceregistry.node.http.rest;

import com.google.protobuf.Message;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.serviceregistry.node.door.Failures.Kind;
import io.serviceregistry.node.http.BudgetedResponses;
import io.serviceregistry.node.http.Problems;
import io.serviceregistry.proto.v1.ResumePoint;
import io.serviceregistry.proto.v1.WatchResponse;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The first step of a watch, which the answer to a long poll is: the changes that lead to the next state, or a snapshot with all its
 * parts. A bookmark is none: the last of them is the answer when there has been {@link #enough} waiting. Thread-safe.
 *
 * <p>A large step is streamed. Its position is known only at the end, so it follows the responses.
 */
final class NextStep extends StreamedResponse {
    private static final ResponseHeaders HEADERS = ResponseHeaders.builder(HttpStatus.OK)
            .contentType(MediaType.JSON)
            .set(HttpHeaderNames.CACHE_CONTROL, "no-store")
            .build();

    /** About the memory that a watch reserves for one part. */
    private static final int MAX_BUFFERED_CHARS = 8 << 10;

    private final Answers answers;
    private final EventId ids;

    /** The parts that have not been written yet, each after a comma. */
    private String buffered = "";

    private @Nullable WatchResponse bookmark;
    private boolean waitedEnough;
    private boolean done;

    NextStep(ServiceRequestContext ctx, Answers answers, EventId ids) {
        super(ctx, HEADERS);
        this.answers = answers;
        this.ids = ids;
    }

    /** Answers with what there is, unless parts of a step are missing still. */
    synchronized void enough() {
        waitedEnough = true;
        answerWithBookmark();
    }

    private void answerWithBookmark() {
        WatchResponse last = bookmark;
        if (waitedEnough && last != null && buffered.isEmpty() && !isStarted()) {
            add(last);
        }
    }

    @Override
    public synchronized void next(Message message) {
        WatchResponse next = (WatchResponse) message;
        if (done) {
            return; // what came in the meantime is asked for by the next poll
        }
        if (next.hasBookmark()) {
            bookmark = next;
            answerWithBookmark();
        } else {
            add(next);
        }
    }

    private void add(WatchResponse part) {
        buffered += ',' + answers.withoutLeaseState(part);
        Optional<String> position = ids.after(part).map(NextStep::position);
        done = position.isPresent();
        if (done && isStarted()) {
            write(buffered + "]," + position.get() + "}\n", true);
        } else if (done) {
            byte[] whole = ('{' + position.get() + ",\"responses\":[" + buffered.substring(1) + "]}\n")
                    .getBytes(StandardCharsets.UTF_8);
            respond(BudgetedResponses.send(ctx, HEADERS, out -> out.write(whole)));
        } else if (isStarted()) {
            write(buffered, false);
        } else if (buffered.length() > MAX_BUFFERED_CHARS) {
            write("{\"responses\":[" + buffered.substring(1), false);
        } else {
            return;
        }
        buffered = "";
    }

    private static String position(ResumePoint point) {
        return "\"cluster_id\":\"" + point.getClusterId() + "\",\"founding_id\":\"" + point.getFoundingId()
                + "\",\"revision\":\"" + Long.toUnsignedString(point.getRevision()) + '"';
    }

    @Override
    public synchronized void end(@Nullable Throwable cause) {
        Throwable why = cause == null ? new IllegalStateException("a watch has no end of its own") : cause;
        if (!isStarted()) {
            respond(Problems.response(why, Kind.READ).toHttpResponse());
        } else if (!done) {
            response().abort(); // the status has been sent, so only a broken response can report the error
        }
        done = true;
    }
}
