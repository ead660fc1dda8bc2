package io.serviceregistry.node.protocol.rest;

import com.google.protobuf.Message;
import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.protocol.common.ApiErrors.CallKind;
import io.serviceregistry.node.protocol.common.ApiMethodInvoker;
import io.serviceregistry.node.protocol.http.HttpCallerResolver;
import io.serviceregistry.node.protocol.http.MemoryLimitedResponses;
import io.serviceregistry.node.protocol.http.ProblemMapper;
import io.serviceregistry.node.protocol.http.RequestMetricsDecorator;
import io.serviceregistry.proto.v1.WatchRequest;
import java.util.random.RandomGenerator;

/** Serves watches as server-sent events. */
final class SseWatchHandler implements HttpService {
    private final RestBinding binding;
    private final RestRequestReader reader;
    private final ApiMethodInvoker calls;
    private final ResponseJsonPrinter printer;
    private final RandomGenerator random;

    /** {@code random} adds jitter to the reconnect delays of clients. */
    SseWatchHandler(RestBinding binding, ApiMethodInvoker calls, ResponseJsonPrinter printer, RandomGenerator random) {
        this.binding = binding;
        this.reader = new RestRequestReader(binding);
        this.calls = calls;
        this.printer = printer;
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
        } catch (FieldValidationException e) {
            return ProblemMapper.response(e, CallKind.READ).toHttpResponse();
        }
        RequestMetricsDecorator.markLongLived(ctx);
        ctx.clearRequestTimeout(); // the stream ends when the client disconnects or stops reading
        SseWatchResponse stream = new SseWatchResponse(
                ctx,
                printer,
                new ResumePointTracker((WatchRequest) message),
                SseReconnectPolicy.of(request.headers(), random.nextDouble()));
        stream.start(calls.open(
                HttpCallerResolver.of(ctx),
                MemoryLimitedResponses.reservation(ctx),
                binding.method(),
                message,
                stream));
        return stream.response();
    }

    private Message message(ServiceRequestContext ctx, AggregatedHttpRequest request) {
        reader.requireNoBody(request);
        Message.Builder message = calls.newRequest(binding.method());
        reader.read(ctx.rawPath(), reader.query(ctx), message);
        String last = request.headers().get(SseReconnectPolicy.LAST_EVENT_ID, "");
        if (!last.isEmpty() && message instanceof WatchRequest.Builder watch) {
            // Last-Event-ID is newer than a resume point in the URL.
            watch.setResume(ResumePointTracker.parse(SseReconnectPolicy.LAST_EVENT_ID, last));
        }
        return message.build();
    }
}
