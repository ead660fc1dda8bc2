package io.serviceregistry.node.protocol.eureka;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.view.AuthorizedNamespaceView;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.metrics.CallMetricsRecorder;
import io.serviceregistry.node.protocol.eureka.model.EurekaListEntry;
import io.serviceregistry.node.protocol.grpc.GrpcApiFixture;
import io.serviceregistry.node.protocol.http.HttpServer;
import io.serviceregistry.node.protocol.http.MemoryLimitedRequests;
import io.serviceregistry.node.protocol.http.MemoryLimitedResponses;
import io.serviceregistry.node.replication.WritePriority;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.Fixtures;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Runs the Eureka API on a loopback socket over a single-node log. */
public final class EurekaApiFixture implements AutoCloseable {
    public final GrpcApiFixture node;
    public final EurekaContext context;
    public final EurekaTestClient client;
    public final AtomicLong leaderTerm = new AtomicLong(1);
    public volatile Consumer<EurekaListEntry> forwardToPeers = entry -> {};

    final EurekaRoutes routes;
    final ExecutorService listThread = Executors.newSingleThreadExecutor();
    private final ExecutorService lookupThread = Executors.newSingleThreadExecutor();
    private final HttpServer server;

    public EurekaApiFixture() {
        try {
            node = GrpcApiFixture.open();
            context = new EurekaContext("local", "default", node.useCases, node.clock);
            routes = new EurekaRoutes(
                    context,
                    entry -> forwardToPeers.accept(entry),
                    Runnable::run,
                    new EurekaThreads(listThread, lookupThread, lookupThread));
            server = new HttpServer(
                    GrpcApiFixture.loopback("eureka.port", 0),
                    List.of(
                            new MemoryLimitedRequests(node.admission, ForkJoinPool.commonPool()),
                            new MemoryLimitedResponses(node.responseMemory),
                            routes),
                    GrpcApiFixture.LIMITS,
                    CallMetricsRecorder.NONE);
            server.start();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
        node.clock.advance(Duration.ofDays(1)); // the manual clock starts before 1970
        client = new EurekaTestClient(origin() + "/eureka");
    }

    /** Returns an instance that is not registered through the Eureka API. */
    public static InstanceSpec.Builder spec(String path) {
        return InstanceSpec.builder(Fixtures.key(path)).endpoints(List.of(new Endpoint("", "http://10.0.0.8:80")));
    }

    public AuthorizedNamespaceView view() {
        return node.useCases
                .discovery()
                .catalog()
                .namespace(ApiCaller.INTERNAL, "default", ReadConsistencyParameters.LINEARIZABLE)
                .join();
    }

    String origin() {
        return "http://localhost:" + server.port();
    }

    public void apply(Command command) {
        node.log
                .submit(WritePriority.LEAVE, AuthFixtures.byOperator(command), Duration.ZERO)
                .join();
    }

    public void register(InstanceSpec.Builder spec) {
        apply(Fixtures.register(spec.build()));
    }

    /** Advances registry time without expiring leases. This also clears the node's change history. */
    void advance(long millis) {
        node.log.change(registry -> registry.advance(millis));
    }

    public Optional<InstanceView> find(String path) {
        return node.log.views().current().find(Fixtures.key(path));
    }

    public InstanceSpec stored(String path) {
        return find(path).orElseThrow().instance().spec();
    }

    public long revision() {
        return node.log.views().current().image().revision();
    }

    /** Returns the status and overridden status of an instance as Eureka clients see them. */
    public String listedStatus(String path) {
        JsonNode instance = client.get("/apps/" + path).json().path("instance");
        return instance.path("status").asText()
                + ' '
                + instance.path("overriddenStatus").asText();
    }

    @Override
    public void close() throws InterruptedException {
        server.close(Duration.ZERO);
        node.close();
        listThread.shutdownNow();
        lookupThread.shutdownNow();
    }
}
