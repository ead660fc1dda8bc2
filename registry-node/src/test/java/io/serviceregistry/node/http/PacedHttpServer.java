package io.serviceregistry.node.http;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import io.serviceregistry.node.connection.ResponseBudget;
import io.serviceregistry.node.door.CallObserver;
import io.serviceregistry.node.rpc.TestedDoor;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** An HTTP server on loopback that runs for one test. Its only path returns a fixed-size response under the test's memory limit. */
final class PacedHttpServer implements BeforeEachCallback, AfterEachCallback {
    private final HttpServer server;

    PacedHttpServer(ResponseBudget budget, String path, int answerBytes) {
        server = new HttpServer(
                TestedDoor.loopback("cluster.members[0].http", 0),
                List.of(
                        new BudgetedResponses(budget),
                        builder -> builder.service(
                                path,
                                (ctx, request) -> HttpResponse.of(
                                        HttpStatus.OK, MediaType.OCTET_STREAM, HttpData.wrap(new byte[answerBytes])))),
                HttpDoor.LIMITS,
                CallObserver.NONE);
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
