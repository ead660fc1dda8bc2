package io.serviceregistry.node.eureka;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.common.ResponseHeadersBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.serviceregistry.node.connection.ResponseBudgetException;
import io.serviceregistry.node.door.Failures;
import io.serviceregistry.node.http.BudgetedResponses;
import io.serviceregistry.node.http.SharedResponses;
import io.serviceregistry.node.service.NamespaceView;
import io.serviceregistry.node.service.StatePoint;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Serves Eureka's reads. Builds each response once, on a dedicated thread, for all callers with the same query and permissions. A response
 * is never older than the caller's view; callers that wait together get the response for the newest of their views. Thread-safe and
 * non-blocking.
 */
final class Fetches {
    /**
     * Maximum time to build a response. The Netflix client waits eight seconds, and should get an error before that so that it tries
     * another node.
     */
    static final Duration MAX_WAIT = Duration.ofSeconds(7);

    // Estimated response size per instance in bytes, uncompressed and gzipped.
    private static final int PLAIN_BYTES = 1 << 10;
    private static final int GZIP_BYTES = 128;

    private record Key(Question question, Format format, boolean gzip, NamespaceView.Audience audience) {}

    private final SharedResponses responses;
    private final ListEncoder encoder;
    private final Vips vips;
    private final Summaries summaries;

    /** Creates the handler. {@code maxBytes} limits the caches from which responses are assembled. */
    Fetches(Executor thread, int maxBytes) {
        this.responses = new SharedResponses(thread);
        this.encoder = new ListEncoder(maxBytes / 4 * 3);
        this.vips = new Vips(maxBytes / 8);
        this.summaries = new Summaries(maxBytes / 8);
    }

    CompletableFuture<HttpResponse> answer(
            ServiceRequestContext ctx, Question question, Format format, boolean gzip, NamespaceView view) {
        Key key = new Key(question, format, gzip, view.audience());
        StatePoint state = view.from().state();
        long instances = question.kind() == Question.Kind.INSTANCE
                ? 16
                : view.from().view().size();
        CompletableFuture<SharedResponses.Response> shared = responses.get(
                ctx,
                key,
                question.version(state.revision(), state.timeMillis()),
                instances * (gzip ? GZIP_BYTES : PLAIN_BYTES),
                () -> content(key, view));
        if (!shared.isDone()) {
            ScheduledExecutorService timer = ctx.eventLoop().withoutContext();
            Future<?> deadline = timer.schedule(
                    () -> shared.completeExceptionally(new TimeoutException()),
                    MAX_WAIT.toMillis(),
                    TimeUnit.MILLISECONDS);
            var unused = shared.whenComplete((response, failure) -> deadline.cancel(false));
        }
        return shared.thenCompose(response -> BudgetedResponses.sendShared(ctx, response.headers(), response.body()))
                .exceptionally(failure -> unavailable(Failures.cause(failure)).toHttpResponse());
    }

    private static AggregatedHttpResponse unavailable(Throwable cause) {
        if (cause instanceof TimeoutException) {
            return Answers.error(
                    HttpStatus.SERVICE_UNAVAILABLE,
                    "timed out building the response after " + MAX_WAIT.toSeconds() + " s");
        }
        return cause instanceof ResponseBudgetException || cause instanceof RejectedExecutionException
                ? Answers.error(HttpStatus.SERVICE_UNAVAILABLE, String.valueOf(cause.getMessage()))
                : Answers.failure(cause);
    }

    private SharedResponses.Content content(Key key, NamespaceView view) {
        Question question = key.question();
        Question.Found found = question.find(view, vips, summaries);
        // on a wrongly empty list, a client would drop its cached instances
        view.from().requireKnown(() -> !found.hash().isEmpty());
        long version = question.version(found.revision(), view.from().state().timeMillis());
        List<Deflated> parts = encoder.encode(question.kind(), found, key.format());
        if (parts.isEmpty()) {
            return new SharedResponses.Content(version, ResponseHeaders.of(HttpStatus.NOT_FOUND), out -> {});
        }
        ResponseHeadersBuilder headers = ResponseHeaders.builder(HttpStatus.OK)
                .add(HttpHeaderNames.CONTENT_TYPE, key.format().contentType())
                .add(HttpHeaderNames.VARY, "accept, accept-encoding");
        if (key.gzip()) {
            headers.add(HttpHeaderNames.CONTENT_ENCODING, "gzip");
            return new SharedResponses.Content(version, headers.build(), out -> out.write(Deflated.gzip(parts)));
        }
        return new SharedResponses.Content(
                version, headers.build(), out -> parts.forEach(part -> out.write(part.plain())));
    }
}
