package io.serviceregistry.node.rpc;

import io.grpc.BindableService;
import io.serviceregistry.node.connection.ResponseBudget;
import io.serviceregistry.node.testkit.Gates;
import io.serviceregistry.node.testkit.ManualReadiness;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A JUnit extension that runs a gRPC server on loopback for one test. The server has one service, whose responses count against the given
 * memory pool.
 */
final class PacedGrpcServer implements BeforeEachCallback, AfterEachCallback {
    private final GrpcServer server;

    PacedGrpcServer(ResponseBudget budget, BindableService service) {
        server = new GrpcServer(
                TestedDoor.loopback("cluster.members[0].grpc", 0),
                List.of(service),
                TestedDoor.LIMITS,
                Gates.open(new ManualReadiness()),
                budget,
                new CallThreads(Runnable::run, Runnable::run, () -> 0));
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
        server.close(Duration.ofSeconds(5));
    }
}
