package io.serviceregistry.node.protocol.prometheus;

import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import io.serviceregistry.node.protocol.http.ProblemDetails;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/** Renders large responses for Prometheus off the event loops, and responds with 503 if the executor rejects the task. */
record ScrapeExecutor(Executor executor) {
    HttpResponse respond(Supplier<HttpResponse> page) {
        try {
            return HttpResponse.of(CompletableFuture.supplyAsync(page, executor));
            // A pool that cannot start a thread throws OutOfMemoryError.
        } catch (RejectedExecutionException | OutOfMemoryError e) {
            return overloaded();
        }
    }

    static HttpResponse overloaded() {
        String detail = "too many pending scrapes, or the node is stopping: retry at the next scrape interval";
        return ProblemDetails.of(HttpStatus.SERVICE_UNAVAILABLE, "OVERLOADED", detail)
                .toHttpResponse();
    }
}
