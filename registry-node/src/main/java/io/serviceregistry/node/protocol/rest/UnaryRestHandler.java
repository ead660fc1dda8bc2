package io.serviceregistry.node.protocol.rest;

import com.google.protobuf.Message;
import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.QueryParams;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.common.ResponseHeadersBuilder;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.protocol.common.ApiMethodInvoker;
import io.serviceregistry.node.protocol.http.HttpCallerResolver;
import io.serviceregistry.node.protocol.http.MemoryLimitedResponses;
import io.serviceregistry.node.protocol.http.ProblemDetails;
import io.serviceregistry.node.protocol.http.ProblemMapper;
import io.serviceregistry.node.protocol.http.json.JsonRequestParser;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Serves one unary gRPC method over REST. Responses are serialized on {@code executor}, because printing a large one as JSON is slow. */
record UnaryRestHandler(
        RestBinding binding,
        RestRequestReader reader,
        ApiMethodInvoker calls,
        ResponseJsonPrinter printer,
        String clusterId,
        Executor executor)
        implements HttpService {

    @Override
    public HttpResponse serve(ServiceRequestContext ctx, HttpRequest request) {
        return HttpResponse.of(request.aggregate().thenCompose(whole -> handle(ctx, whole)));
    }

    private CompletableFuture<HttpResponse> handle(ServiceRequestContext ctx, AggregatedHttpRequest request) {
        Message.Builder message = calls.newRequest(binding.method());
        boolean withLeaseState;
        boolean conditional;
        try {
            Optional<ProblemDetails> bodyError = reader.checkBody(request);
            if (bodyError.isPresent()) {
                return CompletableFuture.completedFuture(bodyError.get().toHttpResponse());
            }
            QueryParams query = reader.query(ctx);
            withLeaseState = LeaseStateParameter.isRequested(query);
            reader.read(ctx.rawPath(), query, JsonRequestParser.read(request), message);
            conditional = WritePreconditions.read(binding, request.headers(), message);
        } catch (FieldValidationException e) {
            return CompletableFuture.completedFuture(problem(e, false));
        }
        if (LeaseStateParameter.appliesTo(binding) && !withLeaseState) {
            LeaseStateParameter.exclude(message);
        }
        var reservation = MemoryLimitedResponses.reservation(ctx);
        return calls.call(
                        HttpCallerResolver.of(ctx),
                        reservation,
                        binding.method(),
                        message.build(),
                        ctx.log().whenComplete())
                .thenApplyAsync(
                        // Skips serialization if the client has disconnected or timed out, so that it does not delay
                        // other responses.
                        result -> ctx.log().isComplete()
                                ? HttpResponse.of(HttpStatus.SERVICE_UNAVAILABLE)
                                : response(
                                        ctx,
                                        request.headers(),
                                        KeyTextField.addTo(result.get(), message),
                                        withLeaseState),
                        executor)
                .exceptionally(failure -> problem(failure, conditional));
    }

    /** Returns the error response. A conflict becomes 412 if the request had a precondition header. */
    private HttpResponse problem(Throwable thrown, boolean conditional) {
        ProblemDetails problem = ProblemMapper.of(thrown, binding.kind());
        boolean failed = conditional && problem.status().equals(HttpStatus.CONFLICT);
        return ProblemMapper.response(failed ? problem.withStatus(HttpStatus.PRECONDITION_FAILED) : problem)
                .toHttpResponse();
    }

    private HttpResponse response(
            ServiceRequestContext ctx, RequestHeaders request, Message result, boolean withLeaseState) {
        ResponseHeadersBuilder headers = ResponseHeaders.builder(HttpStatus.OK).contentType(MediaType.JSON);
        if (withLeaseState || !EntityTag.appliesTo(binding)) {
            headers.set(HttpHeaderNames.CACHE_CONTROL, "no-store");
            return MemoryLimitedResponses.send(ctx, headers.build(), printer.body(result, true));
        }
        Message stable = LeaseStateParameter.strip(result);
        String tag = EntityTag.of(clusterId, stable);
        headers.set(HttpHeaderNames.CACHE_CONTROL, "no-cache").set(HttpHeaderNames.ETAG, tag);
        if (EntityTag.matches(EntityTag.parseHeader(request, HttpHeaderNames.IF_NONE_MATCH), tag)) {
            return HttpResponse.of(headers.status(HttpStatus.NOT_MODIFIED)
                    .removeAndThen(HttpHeaderNames.CONTENT_TYPE)
                    .build());
        }
        return MemoryLimitedResponses.send(ctx, headers.build(), printer.body(stable, false));
    }
}
