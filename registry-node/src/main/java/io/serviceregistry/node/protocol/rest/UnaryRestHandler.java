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
import io.serviceregistry.node.consumer.ConsumerProtocol;
import io.serviceregistry.node.protocol.common.ApiMethodInvoker;
import io.serviceregistry.node.protocol.http.HttpCallerResolver;
import io.serviceregistry.node.protocol.http.MemoryLimitedRequests;
import io.serviceregistry.node.protocol.http.MemoryLimitedResponses;
import io.serviceregistry.node.protocol.http.ProblemDetails;
import io.serviceregistry.node.protocol.http.ProblemMapper;
import io.serviceregistry.node.protocol.http.RequestMetricsDecorator;
import io.serviceregistry.node.protocol.http.ResponseBody;
import io.serviceregistry.node.protocol.http.json.JsonRequestParser;
import io.serviceregistry.proto.v1.DiscoverResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Serves one unary gRPC method over REST. Responses are serialized on {@code executor}, because printing a large one as JSON is slow. */
record UnaryRestHandler(
        RestBinding binding,
        RestRequestReader reader,
        ApiMethodInvoker calls,
        ResponseJsonPrinter printer,
        LookupJsonCache lookups,
        CompressedCatalogReads compressed,
        String clusterId,
        Executor executor)
        implements HttpService {
    /** The body of a response. The ETag and the parts are null if it must not be cached. */
    private record Content(
            ResponseBody.Writer body, @Nullable String tag, CompressedCatalogReads.@Nullable Parts parts) {}

    @Override
    public HttpResponse serve(ServiceRequestContext ctx, HttpRequest request) {
        return HttpResponse.of(MemoryLimitedRequests.aggregate(request).thenCompose(whole -> {
            if (binding.isRenewal()) {
                MemoryLimitedRequests.exemptRenewal(ctx, whole);
            }
            return MemoryLimitedRequests.handle(ctx, whole, () -> HttpCallerResolver.of(ctx), () -> handle(ctx, whole))
                    .exceptionally(failure -> problem(failure, false));
        }));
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
            reader.read(
                    ctx.rawPath(),
                    query,
                    JsonRequestParser.read(request, MemoryLimitedRequests.parsedMemory(ctx, request)),
                    message);
            conditional = WritePreconditions.read(binding, request.headers(), message);
        } catch (FieldValidationException e) {
            return CompletableFuture.completedFuture(problem(e, false));
        }
        if (!withLeaseState) {
            LeaseStateParameter.exclude(message);
        }
        boolean mayWait = ApiMethodInvoker.mayWait(message.getDescriptorForType());
        var reservation = MemoryLimitedResponses.reservation(ctx);
        RequestHeaders headers = request.headers();
        CompletableFuture<Supplier<Message>> call = calls.call(
                HttpCallerResolver.of(ctx, ConsumerProtocol.REST),
                reservation,
                binding.method(),
                message.build(),
                ctx.log().whenComplete());
        if (mayWait && !ApiMethodInvoker.declinesToWait(message)) {
            RequestMetricsDecorator.markLongLived(ctx);
        }
        if (mayWait && request.content().length() > 0) {
            MemoryLimitedRequests.release(ctx); // only a valid request waits, and its fields are small
        }
        return call.thenComposeAsync(
                        // Skips serialization if the client has disconnected or timed out, so that it does not delay
                        // other responses.
                        result -> ctx.log().isComplete()
                                ? CompletableFuture.completedFuture(HttpResponse.of(HttpStatus.SERVICE_UNAVAILABLE))
                                : response(ctx, headers, content(headers.path(), result, message, withLeaseState)),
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

    private Content content(String query, Supplier<Message> result, Message.Builder request, boolean withLeaseState) {
        boolean cacheable = !withLeaseState && EntityTag.appliesTo(binding);
        if (result instanceof ApiMethodInvoker.EncodedResponse encoded
                && binding.method().getOutputType().equals(DiscoverResponse.getDescriptor())) {
            LookupJsonCache.Lookup lookup = lookups.read(encoded.bytes());
            return cacheable
                    ? new Content(lookup.body(false), lookup.entityTag(clusterId, query), lookup.parts())
                    : new Content(lookup.body(true), null, null);
        }
        Message whole = KeyTextField.addTo(result.get(), request);
        if (!cacheable) {
            return new Content(printer.body(whole, true), null, null);
        }
        Message stable = LeaseStateParameter.strip(whole);
        return new Content(printer.body(stable, false), EntityTag.of(clusterId, stable), printer.parts(stable));
    }

    private CompletableFuture<HttpResponse> response(
            ServiceRequestContext ctx, RequestHeaders request, Content content) {
        ResponseHeadersBuilder headers = ResponseHeaders.builder(HttpStatus.OK).contentType(MediaType.JSON);
        String tag = content.tag();
        if (tag == null) {
            headers.set(HttpHeaderNames.CACHE_CONTROL, "no-store");
            return CompletableFuture.completedFuture(MemoryLimitedResponses.send(ctx, headers.build(), content.body()));
        }
        headers.set(HttpHeaderNames.CACHE_CONTROL, "no-cache").set(HttpHeaderNames.ETAG, tag);
        // Also for a 304, which must have the same Vary header.
        CompressedCatalogReads.Parts parts = content.parts();
        boolean compress = parts != null && CompressedCatalogReads.appliesTo(ctx, binding, parts);
        if (EntityTag.matches(EntityTag.parseHeader(request, HttpHeaderNames.IF_NONE_MATCH), tag)) {
            return CompletableFuture.completedFuture(HttpResponse.of(headers.status(HttpStatus.NOT_MODIFIED)
                    .removeAndThen(HttpHeaderNames.CONTENT_TYPE)
                    .build()));
        }
        return parts != null && compress
                ? compressed.send(ctx, binding, tag, headers.build(), parts)
                : CompletableFuture.completedFuture(MemoryLimitedResponses.send(ctx, headers.build(), content.body()));
    }
}
