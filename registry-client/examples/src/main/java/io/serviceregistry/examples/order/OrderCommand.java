package io.serviceregistry.examples.order;

import io.grpc.ManagedChannel;
import io.grpc.NameResolverRegistry;
import io.grpc.netty.NettyChannelBuilder;
import io.serviceregistry.client.ClusterChoice;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.RegistrationOptions;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ServiceView;
import io.serviceregistry.client.ViewQuery;
import io.serviceregistry.client.grpc.RegistryNameResolverProvider;
import io.serviceregistry.client.grpc.ResolverOptions;
import io.serviceregistry.examples.registration.RegistrationReporter;
import io.serviceregistry.examples.registration.RegistryConnectionOptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs an instance of the example service {@code order}, which charges its orders at the available instances of {@code payment}. */
@Command(
        name = "order",
        mixinStandardHelpOptions = true,
        description = {
            "Place orders and charge each at an instance of the service 'payment'.",
            "Prints the orders per payment instance and the registry connection state every second."
        })
public final class OrderCommand implements Callable<Integer> {

    @Option(
            names = "--id",
            paramLabel = "ID",
            defaultValue = "o1",
            description = "Instance id; default: ${DEFAULT-VALUE}.")
    private String id = "";

    @Option(
            names = "--rate",
            paramLabel = "N",
            defaultValue = "5",
            description = "Orders per second, up to 1000; default: ${DEFAULT-VALUE}.")
    private int rate;

    @Option(
            names = "--attempts",
            paramLabel = "1..5",
            defaultValue = "5",
            description = "Maximum number of attempts per charge; default: ${DEFAULT-VALUE}.")
    private int attempts;

    @Option(
            names = "--deadline",
            paramLabel = "SECONDS",
            defaultValue = "2",
            description = "Deadline of a charge, including retries; default: ${DEFAULT-VALUE}.")
    private int deadlineSeconds;

    @Option(
            names = "--cache",
            paramLabel = "DIR",
            description = "Directory that caches the payment instances, for starting while the registry is down.")
    private @Nullable Path cache;

    @Option(
            names = "--failover",
            description = "Use the payment instances of another datacenter while this one has no healthy instance.")
    private boolean failover;

    @Option(
            names = "--http-port",
            paramLabel = "PORT",
            description =
                    "Place an order for each request to /test-order on this port, on all addresses; default: none.")
    private int httpPort;

    @Mixin
    private RegistryConnectionOptions registry = new RegistryConnectionOptions();

    /** Called by picocli. */
    public OrderCommand() {}

    @Override
    public Integer call() throws IOException {
        RegistryClient client = registry.connect();
        RegistrationReporter reporter = new RegistrationReporter(this::print);
        client.keepRegistered(
                InstanceSpec.of(InstanceKey.of("order", id)), RegistrationOptions.DEFAULT.withListener(reporter));

        ManagedChannel channel = channel(client);
        // This view serves only the status line.
        ServiceView payments = client.discovery(failover ? ClusterChoice.failover(1) : ClusterChoice.DEFAULT)
                .view(configure(ViewQuery.of("payment")));
        OrderStats stats = new OrderStats();
        RegistryStatusLine report = new RegistryStatusLine(payments, Clock.systemUTC());
        OrderPlacer orders = new OrderPlacer(channel, attempts > 1, stats);
        if (httpPort != 0) {
            TestOrderEndpoint.start(new InetSocketAddress(httpPort), orders::place);
        }
        OrderRateScheduler scheduler = new OrderRateScheduler(
                rate, orders::placeOnceConnected, () -> print(stats.summarizeAndReset() + " | " + report.line()));

        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            scheduler.stop();
            orders.awaitCompletion(Duration.ofSeconds(deadlineSeconds + 1L));
            channel.shutdownNow();
            client.close(); // deregisters and closes the views
            print("stopped; since the last line: " + stats.summarizeAndReset());
        }));
        reporter.finalState().join();
        return 1; // the registration was fenced or rejected
    }

    /**
     * Creates a channel that resolves the payment service through the registry. Unlike gRPC's {@code round_robin},
     * the registry's policy ejects a hung instance before its lease expires.
     */
    private ManagedChannel channel(RegistryClient client) {
        ResolverOptions options = ResolverOptions.DEFAULT.withView(this::configure);
        NameResolverRegistry.getDefaultRegistry().register(RegistryNameResolverProvider.of(client, options));
        return NettyChannelBuilder.forTarget(failover ? "registry:///payment?failover" : "registry:///payment")
                .usePlaintext()
                .defaultServiceConfig(PaymentServiceConfig.serviceConfig(
                        ResolverOptions.WEIGHTED_POLICY, attempts, Duration.ofSeconds(deadlineSeconds)))
                .build();
    }

    private ViewQuery configure(ViewQuery query) {
        return cache == null ? query : query.withCache(cache);
    }

    private void print(String what) {
        System.out.println(id + ": " + what);
    }
}
