package io.serviceregistry.node.protocol.simple;

import com.fasterxml.jackson.databind.JsonNode;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.serviceregistry.node.protocol.common.ApiErrors.CallKind;
import io.serviceregistry.node.protocol.http.HttpCallerResolver;
import io.serviceregistry.node.protocol.http.MemoryLimitedRequests;
import io.serviceregistry.node.protocol.http.ProblemDetails;
import io.serviceregistry.node.protocol.http.ProblemMapper;
import io.serviceregistry.node.protocol.http.json.JsonRequestParser;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** Builds the responses of the simple HTTP API. Synchronous and asynchronous failures of an operation become error responses. */
final class SimpleApiResponses {
    private SimpleApiResponses() {}

    /** Runs an API operation and returns its response, or the error response if it fails. */
    static HttpResponse respond(CallKind kind, Supplier<CompletableFuture<HttpResponse>> call) {
        return HttpResponse.of(catching(call, failure -> ProblemMapper.httpResponse(failure, kind)));
    }

    /** Parses the JSON body, passes it to a write operation, and returns the response. */
    static HttpResponse respondWithBody(
            ServiceRequestContext ctx,
            HttpRequest request,
            Function<LenientJsonObject, CompletableFuture<HttpResponse>> call) {
        // The server's error handler responds if the body is too large or truncated.
        return HttpResponse.of(MemoryLimitedRequests.aggregate(request)
                .thenCompose(body -> JsonRequestParser.checkContentType(body)
                        .map(problem -> CompletableFuture.completedFuture(problem.toHttpResponse()))
                        .orElseGet(() -> MemoryLimitedRequests.handle(
                                        ctx,
                                        body,
                                        () -> HttpCallerResolver.of(ctx),
                                        () -> call.apply(LenientJsonObject.of(JsonRequestParser.read(
                                                body, MemoryLimitedRequests.parsedMemory(ctx, body)))))
                                .exceptionally(failure -> ProblemMapper.httpResponse(failure, CallKind.WRITE)))));
    }

    /** Runs the call and maps any failure, thrown or asynchronous, to a response. */
    static CompletableFuture<HttpResponse> catching(
            Supplier<CompletableFuture<HttpResponse>> call, Function<Throwable, HttpResponse> onFailure) {
        CompletableFuture<HttpResponse> response;
        try {
            response = call.get();
        } catch (RuntimeException e) {
            response = CompletableFuture.failedFuture(e);
        }
        return response.exceptionally(onFailure);
    }

    static HttpResponse ok(JsonNode json) {
        return HttpResponse.of(HttpStatus.OK, MediaType.JSON, json.toString());
    }

    static HttpResponse text(HttpStatus status, String text) {
        return HttpResponse.of(status, MediaType.PLAIN_TEXT_UTF_8, text);
    }

    static HttpResponse notFound(String detail) {
        return ProblemDetails.of(HttpStatus.NOT_FOUND, "INSTANCE_NOT_FOUND", detail)
                .toHttpResponse();
    }
}
