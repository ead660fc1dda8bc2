package io.serviceregistry.node.protocol.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpResponseWriter;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.server.HttpService;
import io.serviceregistry.node.metrics.CallMetricsRecorder;
import io.serviceregistry.node.net.limits.ParsedRequestPools;
import io.serviceregistry.node.net.limits.ResponseMemoryPool;
import io.serviceregistry.node.net.listener.ListenerSettings;
import io.serviceregistry.node.protocol.common.ApiErrors.CallKind;
import io.serviceregistry.node.protocol.grpc.GrpcApiFixture;
import io.serviceregistry.node.protocol.http.json.JsonRequestParser;
import io.serviceregistry.node.time.SystemClock;
import java.io.ByteArrayInputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MemoryLimitedRequestsTest {
    private static final int MAX_CALL_BYTES = 100_000;

    /** Parses the body, and starts a response that never ends. */
    private static final HttpService ENDLESS =
            (ctx, request) -> HttpResponse.of(MemoryLimitedRequests.aggregate(request)
                    .thenCompose(whole -> MemoryLimitedRequests.<HttpResponse>handle(
                            ctx, whole, () -> HttpCallerResolver.of(ctx), () -> {
                                JsonRequestParser.read(whole, MemoryLimitedRequests.parsedMemory(ctx, whole));
                                HttpResponseWriter response = HttpResponse.streaming();
                                response.write(ResponseHeaders.of(200));
                                return CompletableFuture.completedFuture(response);
                            }))
                    .exceptionally(failure -> ProblemMapper.httpResponse(failure, CallKind.WRITE)));

    private final ListenerSettings listener = GrpcApiFixture.loopback("cluster.members[0].http", 0);
    private final HttpServer server = new HttpServer(
            listener,
            List.of(
                    new MemoryLimitedResponses(
                            new ResponseMemoryPool(1 << 20, MAX_CALL_BYTES, Runnable::run, new SystemClock())),
                    routes -> routes.service("/endless", ENDLESS)),
            GrpcApiFixture.LIMITS,
            CallMetricsRecorder.NONE);
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @BeforeEach
    void start() throws Exception {
        server.start();
    }

    @AfterEach
    void close() throws Exception {
        server.close(Duration.ZERO);
    }

    @Test
    void anUnfinishedResponseHoldsNoMemoryForLargeRequests() throws Exception {
        assertThat(sendChunked("[" + "0,".repeat(8_000) + "0]")).isEqualTo(200);

        assertThatCode(() -> ParsedRequestPools.fill(listener.quota()).close()).doesNotThrowAnyException();
    }

    @Test
    void aBodyWithoutALengthCountsInTheMemoryForOpenCalls() throws Exception {
        String body = " ".repeat(60_000) + "0";

        assertThat(sendChunked(body)).isEqualTo(200);
        assertThat(sendChunked(body)).isEqualTo(429);
    }

    private int sendChunked(String body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + "/endless"))
                .timeout(Duration.ofSeconds(20))
                .POST(BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(body.getBytes(UTF_8))))
                .build();
        return client.send(request, BodyHandlers.ofInputStream()).statusCode();
    }
}
