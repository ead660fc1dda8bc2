package io.serviceregistry.node.http.small;

import com.fasterxml.jackson.databind.JsonNode;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import io.serviceregistry.node.door.Failures.Kind;
import io.serviceregistry.node.http.Problem;
import io.serviceregistry.node.http.Problems;
import io.serviceregistry.node.http.RequestJson;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** Builds the responses of the simple HTTP API. Synchronous and asynchronous failures of an operation become error responses. */
final class Call {
    private Call() {}

    /** Runs an API operation and returns its response, or the error response if it fails. */
    static HttpResponse answer(Kind kind, Supplier<CompletableFuture<HttpResponse>> call) {
        return HttpResponse.of(
                guarded(call, failure -> Problems.response(failure, kind).toHttpResponse()));
    }

    /** Parses the JSON body, passes it to a write operation, and returns the response. */
    static HttpResponse answerBody(HttpRequest request, Function<JsonBody, CompletableFuture<HttpResponse>> call) {
        // The server's error handler responds if the body is too large or truncated.
        return HttpResponse.of(request.aggregate()
                .thenCompose(body -> RequestJson.wrongType(body)
                        .map(problem -> CompletableFuture.completedFuture(
                                problem.toResponse().toHttpResponse()))
                        .orElseGet(() -> guarded(
                                () -> call.apply(JsonBody.of(RequestJson.read(body))),
                                failure ->
                                        Problems.response(failure, Kind.WRITE).toHttpResponse()))));
    }

    /** Runs the call and maps any failure, thrown or asynchronous, to a response. */
    static CompletableFuture<HttpResponse> guarded(
            Supplier<CompletableFuture<HttpResponse>> call, Function<Throwable, HttpResponse> onFailure) {
        CompletableFuture<HttpResponse> answer;
        try {
            answer = call.get();
        } catch (RuntimeException e) {
            answer = CompletableFuture.failedFuture(e);
        }
        return answer.exceptionally(onFailure);
    }

    static HttpResponse ok(JsonNode json) {
        return HttpResponse.of(HttpStatus.OK, MediaType.JSON, json.toString());
    }

    static HttpResponse text(HttpStatus status, String text) {
        return HttpResponse.of(status, MediaType.PLAIN_TEXT_UTF_8, text);
    }

    static HttpResponse notFound(String detail) {
        return Problem.of(HttpStatus.NOT_FOUND, "INSTANCE_NOT_FOUND", detail)
                .toResponse()
                .toHttpResponse();
    }
}
