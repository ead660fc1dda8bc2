package io.serviceregistry.node.http.rest;

import com.google.protobuf.Message;
import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.serviceregistry.node.door.Failures.Kind;
import io.serviceregistry.node.door.SchemaCalls;
import io.serviceregistry.node.http.BudgetedResponses;
import io.serviceregistry.node.http.HttpCallers;
import io.serviceregistry.node.http.ObservedRequests;
import io.serviceregistry.node.http.Problems;
import io.serviceregistry.node.service.InvalidFieldException;
import io.serviceregistry.proto.v1.WatchRequest;
import java.util.random.RandomGenerator;

/** Serves watches as server-sent events. */
final class WatchEvents implements HttpService {
    private final Binding binding;
    private final RequestReader reader;
    private final SchemaCalls calls;
    private final Answers answers;
    private final RandomGenerator random;

    /** {@code random} adds jitter to the reconnect delays of clients. */
    WatchEvents(Binding binding, SchemaCalls calls, Answers answers, RandomGenerator random) {
        this.binding = binding;
        this.reader = new RequestReader(binding);
        this.calls = calls;
        this.answers = answers;
        this.random = random;
    }

    @Override
    public HttpResponse serve(ServiceRequestContext ctx, HttpRequest request) {
        return HttpResponse.of(request.aggregate().thenApply(whole -> open(ctx, whole)));
    }

    private HttpResponse open(ServiceRequestContext ctx, AggregatedHttpRequest request) {
        Message message;
        try {
            message = message(ctx, request);
        } catch (InvalidFieldException e) {
            return Problems.response(e, Kind.READ).toHttpResponse();
        }
        ObservedRequests.openEnded(ctx);
        ctx.clearRequestTimeout(); // the stream ends when the client disconnects or stops reading
        EventStream stream = new EventStream(
                ctx,
                answers,
                new EventId((WatchRequest) message),
                EventSource.of(request.headers(), random.nextDouble()));
        stream.begin(
                calls.open(HttpCallers.of(ctx), BudgetedResponses.reservation(ctx), binding.method(), message, stream));
        return stream.response();
    }

    private Message message(ServiceRequestContext ctx, AggregatedHttpRequest request) {
        reader.requireNoBody(request);
        Message.Builder message = calls.request(binding.method());
        reader.read(ctx.rawPath(), reader.query(ctx), message);
        String last = request.headers().get(EventSource.LAST_EVENT_ID, "");
        if (!last.isEmpty() && message instanceof WatchRequest.Builder watch) {
            // Last-Event-ID is newer than a resume point in the URL.
            watch.setResume(EventId.read(EventSource.LAST_EVENT_ID, last));
        }
        return message.build();
    }
}
