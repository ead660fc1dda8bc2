package io.serviceregistry.examples.payment;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.Registration;
import io.serviceregistry.client.RegistrationOptions;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.examples.registration.RegistrationReporter;
import io.serviceregistry.examples.registration.RegistryConnectionOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs an instance of the example service {@code payment}, which stays registered while it serves calls. */
@Command(
        name = "payment",
        mixinStandardHelpOptions = true,
        description = {
            "Accept payments as an instance of the service 'payment'.",
            "On Ctrl-C or SIGTERM it reports DRAINING, finishes its calls, and deregisters."
        })
public final class PaymentCommand implements Callable<Integer> {

    @Option(names = "--id", required = true, paramLabel = "ID", description = "Instance id.")
    private String id = "";

    @Option(names = "--port", paramLabel = "PORT", description = "Port to listen on; default: any free port.")
    private int port;

    @Option(
            names = "--host",
            paramLabel = "HOST",
            defaultValue = "127.0.0.1",
            description = "Address to listen on and to register; default: ${DEFAULT-VALUE}.")
    private InetAddress host = InetAddress.getLoopbackAddress();

    @Option(names = "--zone", paramLabel = "ZONE", description = "The failure domain; default: none.")
    private String zone = "";

    @Option(
            names = "--weight",
            paramLabel = "N",
            defaultValue = "100",
            description = "Weight for weighted load balancing; default: ${DEFAULT-VALUE}.")
    private int weight;

    @Option(
            names = "--takes",
            paramLabel = "MILLIS",
            defaultValue = "20",
            description = "How long a charge takes; default: ${DEFAULT-VALUE}.")
    private long takesMillis;

    @Option(
            names = "--remove-after",
            paramLabel = "SECONDS",
            defaultValue = "60",
            description = "How long the instance stays listed after its lease has expired; default: ${DEFAULT-VALUE}.")
    private int removeAfterSeconds;

    @Mixin
    private RegistryConnectionOptions registry = new RegistryConnectionOptions();

    /** Called by picocli. */
    public PaymentCommand() {}

    @Override
    public Integer call() throws IOException {
        ChargeLedger charges = new ChargeLedger(() -> UUID.randomUUID().toString());
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(host, port))
                .addService(new PaymentService(
                        id, charges, CompletableFuture.delayedExecutor(takesMillis, TimeUnit.MILLISECONDS)))
                .build()
                .start();
        String address = host.getHostAddress() + ':' + server.getPort();
        print("process " + ProcessHandle.current().pid() + " listening on " + address);

        // Register only after the server has started. The client then keeps the instance registered through registry
        // outages.
        RegistryClient client = registry.connect();
        RegistrationReporter reporter = new RegistrationReporter(this::print);
        Registration registration = client.keepRegistered(
                InstanceSpec.of(InstanceKey.of("payment", id))
                        .withEndpoint("grpc", "grpc://" + address)
                        .withLease(LeasePolicy.DEFAULT.withRemoveAfter(Duration.ofSeconds(removeAfterSeconds)))
                        .withZone(zone)
                        .withWeight(weight),
                RegistrationOptions.DEFAULT.withListener(reporter).keptOnExit()); // closed last, by the shutdown hook

        GracefulShutdown shutdown = new GracefulShutdown(server, registration, client);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            print("draining");
            print(shutdown.run() + ", " + charges.chargeCount() + " orders charged");
        }));
        reporter.finalState().join();
        return 1; // fenced or rejected; the shutdown hook runs as on a signal
    }

    private void print(String what) {
        System.out.println(id + ": " + what);
    }
}
