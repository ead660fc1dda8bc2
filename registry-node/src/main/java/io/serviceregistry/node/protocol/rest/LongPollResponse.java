package io.serviceregistry.node.protocol.rest;

import com.google.protobuf.Message;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.serviceregistry.node.protocol.common.ApiErrors.CallKind;
import io.serviceregistry.node.protocol.http.MemoryLimitedResponses;
import io.serviceregistry.node.protocol.http.ProblemMapper;
import io.serviceregistry.proto.v1.ResumePoint;
import io.serviceregistry.proto.v1.WatchResponse;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The response to a long poll: the first complete update of a watch, which is a set of changes or a snapshot with all its parts. If there
 * is none when the wait has {@linkplain #onWaitElapsed elapsed}, the response is the latest bookmark. Thread-safe.
 *
 * <p>A large update is streamed. Its resume point is known only at the end, so it follows the {@code responses} array in the JSON.
 */
final class LongPollResponse extends StreamedWatchResponse {
    private static final ResponseHeaders HEADERS = ResponseHeaders.builder(HttpStatus.OK)
            .contentType(MediaType.JSON)
            .set(HttpHeaderNames.CACHE_CONTROL, "no-store")
            .build();

    /** Buffer size above which the response is streamed. Roughly the memory that a watch reserves for one part. */
    private static final int MAX_BUFFERED_CHARS = 8 << 10;

    private final ResponseJsonPrinter printer;
    private final ResumePointTracker ids;

    /** The JSON of the parts that have not been written yet, each preceded by a comma. */
    private String buffered = "";

    private @Nullable WatchResponse bookmark;
    private boolean waitElapsed;
    private boolean done;

    LongPollResponse(ServiceRequestContext ctx, ResponseJsonPrinter printer, ResumePointTracker ids) {
        super(ctx, HEADERS);
        this.printer = printer;
        this.ids = ids;
    }

    /** Ends the wait and responds with the latest bookmark, unless an update is partially received. */
    synchronized void onWaitElapsed() {
        waitElapsed = true;
        respondWithBookmark();
    }

    private void respondWithBookmark() {
        WatchResponse last = bookmark;
        if (waitElapsed && last != null && buffered.isEmpty() && !isStarted()) {
            add(last);
        }
    }

    @Override
    public synchronized void onNext(Message message) {
        WatchResponse next = (WatchResponse) message;
        if (done) {
            return; // the next poll fetches later changes
        }
        if (next.hasBookmark()) {
            bookmark = next;
            respondWithBookmark();
        } else {
            add(next);
        }
    }

    private void add(WatchResponse part) {
        buffered += ',' + printer.withoutLeaseState(part);
        Optional<String> position = ids.after(part).map(LongPollResponse::position);
        done = position.isPresent();
        if (done && isStarted()) {
            write(buffered + "]," + position.get() + "}\n", true);
        } else if (done) {
            byte[] whole = ('{' + position.get() + ",\"responses\":[" + buffered.substring(1) + "]}\n")
                    .getBytes(StandardCharsets.UTF_8);
            respond(MemoryLimitedResponses.send(ctx, HEADERS, out -> out.write(whole)));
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
        String tag = point.getResumeTag() == 0
                ? ""
                : ",\"resume_tag\":\"" + Long.toUnsignedString(point.getResumeTag()) + '"';
        return "\"cluster_id\":\"" + point.getClusterId() + "\",\"founding_id\":\"" + point.getFoundingId()
                + "\",\"revision\":\"" + Long.toUnsignedString(point.getRevision()) + '"' + tag;
    }

    @Override
    public synchronized void onFinish(@Nullable Throwable cause) {
        Throwable error = cause == null ? new IllegalStateException("the watch ended without a cause") : cause;
        if (!isStarted()) {
            respond(ProblemMapper.httpResponse(error, CallKind.READ));
        } else if (!done) {
            // The status has been sent, so aborting the response is the only way to report the error.
            response().abort();
        }
        done = true;
    }
}
