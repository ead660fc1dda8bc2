package io.serviceregistry.node.http.rest;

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
import io.serviceregistry.node.door.SchemaCalls;
import io.serviceregistry.node.http.BudgetedResponses;
import io.serviceregistry.node.http.HttpCallers;
import io.serviceregistry.node.http.Problem;
import io.serviceregistry.node.http.Problems;
import io.serviceregistry.node.http.RequestJson;
import io.serviceregistry.node.service.InvalidFieldException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Serves one unary gRPC method over REST. */
final class RestMethod implements HttpService {
    private final Binding binding;
    private final RequestReader reader;
    private final SchemaCalls calls;
    private final Answers answers;
    private final String clusterId;
    private final Executor executor;
    private final boolean tagged;

    /** Responses are serialized on {@code executor}, because printing a large one as JSON is slow. */
    RestMethod(Binding binding, SchemaCalls calls, Answers answers, String clusterId, Executor executor) {
        this.binding = binding;
        this.reader = new RequestReader(binding);
        this.calls = calls;
        this.answers = answers;
        this.clusterId = clusterId;
        this.executor = executor;
        this.tagged = EntityTag.concerns(binding);
    }

    @Override
    public HttpResponse serve(ServiceRequestContext ctx, HttpRequest request) {
        return HttpResponse.of(request.aggregate().thenCompose(whole -> answer(ctx, whole)));
    }

    private CompletableFuture<HttpResponse> answer(ServiceRequestContext ctx, AggregatedHttpRequest request) {
        Message.Builder message = calls.request(binding.method());
        boolean withLeaseState;
        boolean conditional;
        try {
            Optional<Problem> wrongBody = reader.wrongBody(request);
            if (wrongBody.isPresent()) {
                return CompletableFuture.completedFuture(
                        wrongBody.get().toResponse().toHttpResponse());
            }
            QueryParams query = reader.query(ctx);
            withLeaseState = LeaseState.asked(query);
            reader.read(ctx.rawPath(), query, RequestJson.read(request), message);
            conditional = WriteCondition.read(binding, request.headers(), message);
        } catch (InvalidFieldException e) {
            return CompletableFuture.completedFuture(problem(e, false));
        }
        if (LeaseState.concerns(binding) && !withLeaseState) {
            LeaseState.leaveOut(message);
        }
        return calls.call(HttpCallers.of(ctx), BudgetedResponses.reservation(ctx), binding.method(), message.build())
                .thenApplyAsync(
                        // Skips serialization if the client has disconnected or timed out, so that it does not delay
                        // other responses.
                        answer -> ctx.log().isComplete()
                                ? HttpResponse.of(HttpStatus.SERVICE_UNAVAILABLE)
                                : response(ctx, request.headers(), answer.get(), withLeaseState),
                        executor)
                .exceptionally(failure -> problem(failure, conditional));
    }

    /** Returns the error response. A conflict becomes 412 if the request had a precondition header. */
    private HttpResponse problem(Throwable thrown, boolean conditional) {
        Problem problem = Problems.of(thrown, binding.kind());
        boolean failed = conditional && problem.status().equals(HttpStatus.CONFLICT);
        return Problems.response(failed ? problem.as(HttpStatus.PRECONDITION_FAILED) : problem)
                .toHttpResponse();
    }

    private HttpResponse response(
            ServiceRequestContext ctx, RequestHeaders request, Message answer, boolean withLeaseState) {
        ResponseHeadersBuilder headers = ResponseHeaders.builder(HttpStatus.OK).contentType(MediaType.JSON);
        if (withLeaseState || !tagged) {
            headers.set(HttpHeaderNames.CACHE_CONTROL, "no-store");
            return BudgetedResponses.send(ctx, headers.build(), answers.body(answer, true));
        }
        Message unchanging = LeaseState.without(answer);
        String tag = EntityTag.of(clusterId, unchanging);
        headers.set(HttpHeaderNames.CACHE_CONTROL, "no-cache").set(HttpHeaderNames.ETAG, tag);
        if (EntityTag.matches(EntityTag.in(request, HttpHeaderNames.IF_NONE_MATCH), tag)) {
            return HttpResponse.of(headers.status(HttpStatus.NOT_MODIFIED)
                    .removeAndThen(HttpHeaderNames.CONTENT_TYPE)
                    .build());
        }
        return BudgetedResponses.send(ctx, headers.build(), answers.body(unchanging, false));
    }
}
