package io.serviceregistry.node.protocol.grpc;

import io.grpc.BindableService;
import io.serviceregistry.node.net.limits.ResponseMemoryPool;
import io.serviceregistry.node.testkit.AuthFixtures;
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
final class GrpcServerExtension implements BeforeEachCallback, AfterEachCallback {
    private final GrpcServer server;

    GrpcServerExtension(ResponseMemoryPool budget, BindableService service) {
        server = new GrpcServer(
                GrpcApiFixture.loopback("cluster.members[0].grpc", 0),
                List.of(service),
                GrpcApiFixture.LIMITS,
                AuthFixtures.open(new ManualReadiness()),
                budget,
                new CallExecutorSelector(Runnable::run, Runnable::run, () -> 0));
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
