package io.serviceregistry.node.eureka;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.RaiseFeatureLevel;
import io.serviceregistry.node.core.model.Endpoint;
import io.serviceregistry.node.core.model.FeatureLevel;
import io.serviceregistry.node.core.model.InstanceSpec;
import io.serviceregistry.node.core.model.InstanceView;
import io.serviceregistry.node.door.CallObserver;
import io.serviceregistry.node.http.BudgetedResponses;
import io.serviceregistry.node.http.HttpServer;
import io.serviceregistry.node.replication.Lane;
import io.serviceregistry.node.rpc.TestedDoor;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.Gates;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Runs the Eureka API on a loopback socket over a single-node log. */
final class TestedEureka implements AutoCloseable {
    final TestedDoor node;
    final LocalSide local;
    final EurekaClient client;
    final AtomicLong leadingTerm = new AtomicLong(1);
    volatile Consumer<Listed> tellPeers = errand -> {};

    private final ExecutorService lists = Executors.newSingleThreadExecutor();
    private final HttpServer server;

    TestedEureka() {
        try {
            node = TestedDoor.open();
            local = new LocalSide("local", "default", node.useCases, leadingTerm::get, node.clock);
            server = new HttpServer(
                    TestedDoor.loopback("eureka.port", 0),
                    List.of(
                            new BudgetedResponses(node.answers),
                            new EurekaRoutes(local, errand -> tellPeers.accept(errand), Runnable::run, lists)),
                    TestedDoor.LIMITS,
                    CallObserver.NONE);
            server.start();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
        node.clock.advance(Duration.ofDays(1)); // the manual clock starts before 1970
        client = new EurekaClient(origin() + "/eureka");
        apply(new RaiseFeatureLevel(1, FeatureLevel.NEWEST));
    }

    /** Returns an instance that is not registered through the Eureka API. */
    static InstanceSpec.Builder spec(String path) {
        return InstanceSpec.builder(Fixtures.key(path)).endpoints(List.of(new Endpoint("", "http://10.0.0.8:80")));
    }

    String origin() {
        return "http://localhost:" + server.port();
    }

    void apply(Command command) {
        node.log.submit(Lane.LEAVE, Gates.byOperator(command), Duration.ZERO).join();
    }

    void register(InstanceSpec.Builder spec) {
        apply(Fixtures.register(spec.build()));
    }

    /** Advances registry time without expiring leases. This also clears the node's change history. */
    void advance(long millis) {
        node.log.change(registry -> registry.advance(millis));
    }

    Optional<InstanceView> find(String path) {
        return node.log.views().current().find(Fixtures.key(path));
    }

    InstanceSpec stored(String path) {
        return find(path).orElseThrow().instance().spec();
    }

    long revision() {
        return node.log.views().current().image().revision();
    }

    /** Returns the status and overridden status of an instance as Eureka clients see them. */
    String shown(String path) {
        JsonNode instance = client.get("/apps/" + path).json().path("instance");
        return instance.path("status").asText()
                + ' '
                + instance.path("overriddenStatus").asText();
    }

    @Override
    public void close() throws InterruptedException {
        server.close(Duration.ZERO);
        node.close();
        lists.shutdownNow();
    }
}
