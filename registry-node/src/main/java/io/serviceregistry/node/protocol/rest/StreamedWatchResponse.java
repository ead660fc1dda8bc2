package io.serviceregistry.node.protocol.rest;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpResponseWriter;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.serviceregistry.node.net.limits.MemoryReservation;
import io.serviceregistry.node.net.limits.ResponseMemoryException;
import io.serviceregistry.node.protocol.common.ApiMethodInvoker;
import io.serviceregistry.node.protocol.http.MemoryLimitedResponses;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP response of a watch, with backpressure. It is ready for the next part when the previous one has been written to the socket, so a
 * slow client uses the memory of one part; the rest waits in the change log. Thread-safe.
 */
abstract class StreamedWatchResponse implements ApiMethodInvoker.ResponseReader {
    final ServiceRequestContext ctx;

    private final ResponseHeaders headers;
    private final CompletableFuture<HttpResponse> started = new CompletableFuture<>();
    private final HttpResponse response = HttpResponse.of(started);
    private volatile ApiMethodInvoker.@Nullable StreamingCall stream;
    private volatile @Nullable HttpResponseWriter writer;
    private volatile boolean sending;

    StreamedWatchResponse(ServiceRequestContext ctx, ResponseHeaders headers) {
        this.ctx = ctx;
        this.headers = headers;
    }

    HttpResponse response() {
        return response;
    }

    /** Attaches the watch stream that feeds this response. Called once, on the event loop of the request. */
    void start(ApiMethodInvoker.StreamingCall opened) {
        stream = opened;
        var unused = response.whenComplete().handle((done, failure) -> {
            opened.cancel();
            return done;
        });
        wake();
    }

    private void wake() {
        ApiMethodInvoker.StreamingCall opened = stream;
        if (opened != null && isReady()) {
            opened.onReady();
        }
    }

    @Override
    public boolean isReady() {
        return !sending;
    }

    boolean isStarted() {
        return started.isDone();
    }

    /** Sends a complete response instead of a stream. */
    void respond(HttpResponse whole) {
        sending = true;
        started.complete(whole);
    }

    /** Writes a part, preceded by the headers if it is the first. The part is dropped if the client has disconnected. */
    void write(String part, boolean last) {
        HttpResponseWriter out = writer;
        if (out == null) {
            out = HttpResponse.streaming();
            var unused = out.tryWrite(headers);
            writer = out;
            started.complete(HttpResponse.of(out.filter(each -> !(each instanceof HttpData chunk && chunk.isEmpty()))));
        }
        sending = true;
        HttpData data = HttpData.ofUtf8(part);
        try {
            MemoryLimitedResponses.charge(ctx, data.length());
        } catch (ResponseMemoryException e) {
            out.abort(e);
            return;
        }
        var unused = out.tryWrite(data);
        if (last) {
            out.close();
            return;
        }
        // Armeria consumes a part before writing it, but consumes this empty marker, which is never sent, only
        // afterwards.
        unused = out.tryWrite(HttpData.empty());
        MemoryReservation reservation = MemoryLimitedResponses.reservation(ctx);
        var unusedToo = out.whenConsumed().thenRun(() -> {
            reservation.onDrained();
            sending = false;
            wake();
        });
    }
}
