package io.serviceregistry.node.eureka;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.common.ResponseHeadersBuilder;
import io.serviceregistry.node.service.NamespaceView;
import io.serviceregistry.node.service.StatePoint;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Makes each answer once for all who ask the same and may see the same, on a thread of its own. An answer is never older than the view
 * of its reader; readers that wait together get that of the newest view among them. Thread-safe, never blocks.
 */
final class Fetches {
    /** Different answers that wait to be made. */
    static final int MAX_WAITING = 4_096;

    /** Netflix' client waits eight seconds, and should hear before that it is to try another node. */
    static final Duration MAX_WAIT = Duration.ofSeconds(7);

    private static final int BYTES_OF_AN_ENTRY = 1_024;

    private record Key(Question question, Format format, boolean gzip, NamespaceView.Audience audience) {}

    private record Made(long version, AggregatedHttpResponse answer) {}

    private record Waiting(NamespaceView view, CompletableFuture<AggregatedHttpResponse> answer) {}

    private final Executor thread;
    private final int maxBytes;
    private final ListEncoder encoder;
    private final Vips vips;
    private final Kept<Key, Made> made;
    private final Map<Key, Waiting> waiting = new HashMap<>();

    /** {@code maxBytes} is for the answers that are kept, and so for the largest one; what they are made of takes less again. */
    Fetches(Executor thread, int maxBytes) {
        this.thread = thread;
        this.maxBytes = maxBytes;
        this.encoder = new ListEncoder(maxBytes / 2);
        this.vips = new Vips(maxBytes / 8);
        this.made = new Kept<>(maxBytes);
    }

    /** {@code timer} ends a wait that is too long. */
    CompletableFuture<AggregatedHttpResponse> answer(
            Question question, Format format, boolean gzip, NamespaceView view, ScheduledExecutorService timer) {
        Key key = new Key(question, format, gzip, view.audience());
        return findMade(key, view).map(CompletableFuture::completedFuture).orElseGet(() -> waitFor(key, view, timer));
    }

    private Optional<AggregatedHttpResponse> findMade(Key key, NamespaceView view) {
        return made.find(key)
                .filter(kept -> kept.version() >= version(key, view))
                .map(Made::answer);
    }

    private static long version(Key key, NamespaceView view) {
        StatePoint state = view.from().state();
        return key.question().version(state.revision(), state.timeMillis());
    }

    private synchronized CompletableFuture<AggregatedHttpResponse> waitFor(
            Key key, NamespaceView view, ScheduledExecutorService timer) {
        Waiting others = waiting.get(key);
        if (others == null && waiting.size() == MAX_WAITING) {
            return completedFuture(
                    Answers.error(HttpStatus.SERVICE_UNAVAILABLE, MAX_WAITING + " different fetches wait already"));
        }
        CompletableFuture<AggregatedHttpResponse> answer =
                others == null || others.answer().isDone() ? withDeadline(timer) : others.answer();
        if (others == null) {
            thread.execute(() -> serve(key));
        }
        NamespaceView newest =
                others == null || version(key, view) > version(key, others.view()) ? view : others.view();
        waiting.put(key, new Waiting(newest, answer));
        return answer;
    }

    private static CompletableFuture<AggregatedHttpResponse> withDeadline(ScheduledExecutorService timer) {
        CompletableFuture<AggregatedHttpResponse> answer = new CompletableFuture<>();
        Future<?> deadline = timer.schedule(
                () -> answer.complete(Answers.error(
                        HttpStatus.SERVICE_UNAVAILABLE,
                        "the answer was not made within " + MAX_WAIT.toSeconds() + " s")),
                MAX_WAIT.toMillis(),
                TimeUnit.MILLISECONDS);
        var unused = answer.whenComplete((given, failure) -> deadline.cancel(false));
        return answer;
    }

    /** Passes over what nobody waits for any more. An answer that was begun is kept for the next attempt. */
    private void serve(Key key) {
        Waiting readers;
        synchronized (this) {
            readers = Objects.requireNonNull(waiting.remove(key));
        }
        if (!readers.answer().isDone()) {
            NamespaceView view = readers.view();
            var unused = readers.answer()
                    .completeAsync(() -> findMade(key, view).orElseGet(() -> make(key, view)), Runnable::run);
        }
    }

    private AggregatedHttpResponse make(Key key, NamespaceView view) {
        Question question = key.question();
        Question.Found found = question.find(view, vips);
        AggregatedHttpResponse answer = joined(key, encoder.encode(question.kind(), found, key.format()));
        made.put(
                key,
                new Made(question.version(found.revision(), view.from().state().timeMillis()), answer),
                BYTES_OF_AN_ENTRY
                        + 2L * (question.app().length() + question.name().length())
                        + answer.content().length());
        return answer;
    }

    private AggregatedHttpResponse joined(Key key, List<Deflated> parts) {
        if (parts.isEmpty()) {
            return Answers.empty(HttpStatus.NOT_FOUND);
        }
        if (parts.stream()
                        .mapToLong(key.gzip() ? Deflated::bytes : Deflated::plainBytes)
                        .sum()
                > maxBytes) {
            return Answers.error(
                    HttpStatus.SERVICE_UNAVAILABLE,
                    "the answer has more than " + maxBytes + " bytes: accept gzip, or give the node more heap");
        }
        ResponseHeadersBuilder headers = ResponseHeaders.builder(HttpStatus.OK)
                .add(HttpHeaderNames.CONTENT_TYPE, key.format().contentType())
                .add(HttpHeaderNames.VARY, "accept, accept-encoding");
        if (key.gzip()) {
            headers.add(HttpHeaderNames.CONTENT_ENCODING, "gzip");
        }
        return AggregatedHttpResponse.of(
                headers.build(), HttpData.wrap(key.gzip() ? Deflated.gzip(parts) : Deflated.plain(parts)));
    }
}
