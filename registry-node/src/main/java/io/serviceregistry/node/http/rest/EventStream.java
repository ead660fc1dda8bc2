package io.serviceregistry.node.http.rest;

import com.google.protobuf.Message;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.common.util.TimeoutMode;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.serviceregistry.node.door.Failures.Kind;
import io.serviceregistry.node.http.Problems;
import io.serviceregistry.proto.v1.WatchResponse;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Sends one watch as a stream of server-sent events.
 *
 * <p>A failure before the first event becomes an HTTP error status, unless that would stop an {@code EventSource} from reconnecting.
 * Otherwise it is sent as a final event named {@code error}. Thread-safe.
 */
final class EventStream extends StreamedResponse {
    /** Time that the client has to read the remaining events after the stream has ended. */
    private static final Duration LAST_EVENTS = Duration.ofSeconds(10);

    private static final ResponseHeaders HEADERS = ResponseHeaders.builder(HttpStatus.OK)
            .contentType(MediaType.EVENT_STREAM)
            .set(HttpHeaderNames.CACHE_CONTROL, "no-store")
            .set("x-accel-buffering", "no") // disables response buffering in proxies such as nginx
            .build();

    private final Answers answers;
    private final EventId ids;
    private final EventSource reader;

    EventStream(ServiceRequestContext ctx, Answers answers, EventId ids, EventSource reader) {
        super(ctx, HEADERS);
        this.answers = answers;
        this.ids = ids;
        this.reader = reader;
    }

    @Override
    public void next(Message message) {
        write(event((WatchResponse) message), false);
    }

    private String event(WatchResponse message) {
        StringBuilder event = new StringBuilder();
        event.append("event: ")
                .append(message.getContentCase().name().toLowerCase(Locale.ROOT))
                .append('\n');
        ids.after(message)
                .map(EventId::text)
                .ifPresent(id -> event.append("id: ").append(id).append('\n'));
        int spreadMillis = Math.max(
                message.getSynced().getReconnectSpreadMillis(),
                message.getBookmark().getReconnectSpreadMillis());
        if (spreadMillis > 0) {
            event.append(reader.retry(spreadMillis));
        }
        return event.append("data: ")
                .append(answers.withoutLeaseState(message))
                .append("\n\n")
                .toString();
    }

    @Override
    public void end(@Nullable Throwable cause) {
        Throwable why = cause == null ? new IllegalStateException("the watch ended without a cause") : cause;
        AggregatedHttpResponse problem = Problems.response(why, Kind.READ);
        String before = "";
        if (!isStarted()) {
            Optional<String> comesBack = reader.afterRefusal(why, problem.status());
            if (comesBack.isEmpty()) {
                respond(problem.toHttpResponse());
                return;
            }
            before = comesBack.get();
        }
        write("event: error\n" + before + "data: " + problem.contentUtf8() + "\n\n", true);
        ctx.setRequestTimeout(TimeoutMode.SET_FROM_NOW, LAST_EVENTS);
    }
}
