package io.serviceregistry.node.protocol.http;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import io.serviceregistry.node.metrics.CallMetricsRecorder;
import io.serviceregistry.node.net.limits.ResponseMemoryPool;
import io.serviceregistry.node.protocol.grpc.GrpcApiFixture;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** An HTTP server on loopback that runs for one test. Its only path returns a fixed-size response under the test's memory limit. */
final class FixedResponseServer implements BeforeEachCallback, AfterEachCallback {
    private final HttpServer server;

    FixedResponseServer(ResponseMemoryPool budget, String path, int responseBytes) {
        server = new HttpServer(
                GrpcApiFixture.loopback("cluster.members[0].http", 0),
                List.of(
                        new MemoryLimitedResponses(budget),
                        builder -> builder.service(
                                path,
                                (ctx, request) -> HttpResponse.of(
                                        HttpStatus.OK,
                                        MediaType.OCTET_STREAM,
                                        HttpData.wrap(new byte[responseBytes])))),
                HttpServerFixture.LIMITS,
                CallMetricsRecorder.NONE);
    }

    int port() {
        return server.port();
    }

    @Override
    public void beforeEach(ExtensionContext test) throws Exception {
        server.start();
    }

    @Override
    public void afterEach(ExtensionContext test) throws InterruptedException {
        server.close(Duration.ZERO);
    }
}
