package io.serviceregistry.node.protocol.consul;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.common.ResponseHeadersBuilder;
import io.serviceregistry.node.config.value.ServerUrl;
import io.serviceregistry.node.protocol.common.ApiErrors;
import io.serviceregistry.node.protocol.common.ExternalHttpClient;
import io.serviceregistry.node.protocol.consul.model.ConsulApiException;
import java.io.ByteArrayOutputStream;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * An asynchronous HTTP client that forwards requests to the bridged Consul. Uses no thread while a blocking query waits. Thread-safe.
 */
final class ConsulForwardingClient {
    /**
     * Maximum number of response bodies that are read concurrently. One change can wake all blocking queries; the remaining bodies wait in
     * their socket buffers.
     */
    private static final int MAX_CONCURRENT_BODIES = 4;

    private static final long MAX_BODY_BYTES =
            Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 64);

    private final ServerUrl url;
    private final Executor executor;
    private final HttpClient client;

    /** One future per concurrent body reader, which completes when the last body queued for that reader has been read. */
    private final Queue<CompletableFuture<?>> readers =
            new ArrayDeque<>(Collections.nCopies(MAX_CONCURRENT_BODIES, CompletableFuture.completedFuture(true)));

    /** Creates a client. Tasks on {@code executor} may block on DNS lookups. */
    ConsulForwardingClient(ServerUrl url, Executor executor) {
        this.url = url;
        this.executor = executor;
        this.client = ExternalHttpClient.forConsul(url).newAsyncTransport(executor);
    }

    /** Returns the token in the bridge's URL, or an empty string if it has none. */
    String bridgeToken() {
        return url.password().strip();
    }

    /**
     * Returns Consul's response regardless of its status, or fails with a {@link ConsulApiException} or with the failure of {@code beforeBody}.
     *
     * @param target the encoded path below {@code /v1/}, with its query
     * @param token the ACL token to send, or empty for none
     * @param beforeBody runs when the response headers arrive. The body is read only after its result completes, and is discarded if it
     *     fails
     * @param callerClosed aborts the request when it completes
     */
    CompletableFuture<AggregatedHttpResponse> send(
            HttpMethod method,
            String target,
            String token,
            byte[] body,
            Duration timeout,
            Supplier<CompletableFuture<?>> beforeBody,
            CompletableFuture<?> callerClosed) {
        return CompletableFuture.supplyAsync(() -> request(method, target, token, body, timeout), executor)
                .thenCompose(request -> {
                    var exchange = client.sendAsync(request, HttpResponse.BodyHandlers.ofPublisher());
                    var unused = callerClosed.thenRun(() -> exchange.cancel(true));
                    return exchange;
                })
                .exceptionally(ConsulForwardingClient::fail)
                .thenCompose(response -> CompletableFuture.completedFuture(beforeBody)
                        .thenCompose(Supplier::get)
                        .whenComplete((done, failure) -> {
                            if (failure != null) {
                                discard(response.body());
                            }
                        })
                        .thenCompose(done -> read(response).exceptionally(ConsulForwardingClient::fail)));
    }

    @SuppressWarnings("TypeParameterUnusedInFormals") // never returns
    private static <T> T fail(Throwable failure) {
        Throwable cause = ApiErrors.cause(failure);
        // Report only the exception class: the message for an invalid header would contain the token.
        throw cause instanceof ConsulApiException apiError
                ? apiError
                : new ConsulApiException(
                        500,
                        "No response from the bridged Consul: "
                                + cause.getClass().getSimpleName());
    }

    private CompletableFuture<AggregatedHttpResponse> read(HttpResponse<Flow.Publisher<List<ByteBuffer>>> response) {
        return enqueueRead(response.body())
                .thenApply(bytes -> AggregatedHttpResponse.of(headers(response), HttpData.wrap(bytes)));
    }

    /** Discards a response body. Without a subscriber, the body would keep its connection open. */
    private static void discard(Flow.Publisher<List<ByteBuffer>> body) {
        BodyReader reader = new BodyReader();
        reader.result.cancel(false);
        body.subscribe(reader);
    }

    private HttpRequest request(HttpMethod method, String target, String token, byte[] body, Duration timeout) {
        return ExternalHttpClient.forConsul(url, token)
                .asyncRequest("/v1/" + target)
                .method(method.name(), HttpRequest.BodyPublishers.ofByteArray(body))
                .timeout(timeout)
                .build();
    }

    /**
     * Returns the response headers to pass on. Adds a sandbox policy, because a raw KV value is untrusted content that a browser must not
     * run with this node's origin.
     */
    private static ResponseHeaders headers(HttpResponse<?> response) {
        ResponseHeadersBuilder headers = ResponseHeaders.builder(response.statusCode())
                .add("X-Content-Type-Options", "nosniff")
                .add("Content-Security-Policy", "sandbox");
        response.headers().map().forEach((name, values) -> {
            if (name.toLowerCase(Locale.ROOT).matches("content-type|location|x-consul-(?!token).*")) {
                headers.add(name, values);
            }
        });
        return headers.build();
    }

    private synchronized CompletableFuture<byte[]> enqueueRead(Flow.Publisher<List<ByteBuffer>> body) {
        CompletableFuture<byte[]> read = readers.remove()
                .thenComposeAsync(
                        previous -> {
                            BodyReader reader = new BodyReader();
                            body.subscribe(reader);
                            return reader.result.orTimeout(
                                    ExternalHttpClient.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
                        },
                        executor);
        readers.add(read.handle((bytes, failure) -> true));
        return read;
    }

    private static final class BodyReader implements Flow.Subscriber<List<ByteBuffer>> {
        final CompletableFuture<byte[]> result = new CompletableFuture<>();

        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            var unused = result.whenComplete((completeBody, failure) -> {
                if (failure != null) {
                    subscription.cancel();
                }
            });
            subscription.request(Long.MAX_VALUE);
        }

        @Override
        public void onNext(List<ByteBuffer> buffers) {
            for (ByteBuffer buffer : buffers) {
                if (bytes.size() + buffer.remaining() > MAX_BODY_BYTES) {
                    onError(new ConsulApiException(
                            500, "The response of the bridged Consul exceeds " + MAX_BODY_BYTES + " bytes"));
                    return;
                }
                byte[] part = new byte[buffer.remaining()];
                buffer.get(part);
                bytes.writeBytes(part);
            }
        }

        @Override
        public void onError(Throwable failure) {
            result.completeExceptionally(failure);
        }

        @Override
        public void onComplete() {
            result.complete(bytes.toByteArray());
        }
    }
}
