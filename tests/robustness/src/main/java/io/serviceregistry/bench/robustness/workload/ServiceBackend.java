package io.serviceregistry.bench.robustness.workload;

import io.serviceregistry.bench.load.DaemonThreadFactories;
import io.serviceregistry.proto.v1.Endpoint;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.InstanceKey;
import io.serviceregistry.proto.v1.InstanceSpec;
import io.serviceregistry.proto.v1.LeasePolicy;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.RenewRequest;
import io.serviceregistry.testkit.Unchecked;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * An instance of a service: a TCP server on the loopback address that sends the name of its datacenter on each connection. It is
 * registered, and renews its lease, until it is closed. Closing does not deregister it, as if its process were killed.
 */
public final class ServiceBackend implements AutoCloseable {
    private static final Duration TTL = Duration.ofSeconds(3);
    private static final long RENEW_MILLIS = 300;
    private static final Duration DEADLINE = Duration.ofSeconds(30);
    private static final int BACKLOG = 128;

    private final ServerSocket server =
            Unchecked.get(() -> new ServerSocket(0, BACKLOG, InetAddress.getByName("127.0.0.1")));
    private final ScheduledExecutorService renewer = DaemonThreadFactories.timer("backend-lease");

    private ServiceBackend() {}

    /** Starts a server, and registers it through a node. Replaces an earlier instance with the same key. */
    public static ServiceBackend start(SingleNodeClient node, String datacenter, InstanceKey key) {
        ServiceBackend backend = new ServiceBackend();
        try {
            DaemonThreadFactories.named("backend")
                    .newThread(() -> backend.serve(datacenter))
                    .start();
            backend.register(node, key);
            return backend;
        } catch (RuntimeException e) {
            backend.close();
            throw e;
        }
    }

    /** Calls the backend that an instance describes. Returns the name of its datacenter, or empty if the call fails. */
    static Optional<String> call(Instance instance) {
        int port = URI.create(instance.getSpec().getEndpoints(0).getUri()).getPort();
        try (Socket socket = new Socket("127.0.0.1", port)) {
            socket.setSoTimeout((int) DEADLINE.toMillis());
            return Optional.of(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .filter(name -> !name.isEmpty());
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        renewer.shutdownNow();
        Unchecked.run(server::close);
    }

    private void register(SingleNodeClient node, InstanceKey key) {
        RegisterRequest registration = RegisterRequest.newBuilder()
                .setInstance(InstanceSpec.newBuilder()
                        .setKey(key)
                        .addEndpoints(
                                Endpoint.newBuilder().setName("tcp").setUri("tcp://127.0.0.1:" + server.getLocalPort()))
                        .setLease(LeasePolicy.newBuilder()
                                .setTtlMillis(TTL.toMillis())
                                .setNeverRemove(true)))
                .build();
        long leaseId = node.call(RegistrationServiceGrpc.getRegisterMethod(), registration, DEADLINE)
                .join()
                .getLeaseId();
        RenewRequest renewal = RenewRequest.newBuilder().addLeaseIds(leaseId).build();
        Runnable renew = () -> {
            var unused = node.call(RegistrationServiceGrpc.getRenewMethod(), renewal, DEADLINE);
        };
        var unused = renewer.scheduleWithFixedDelay(renew, 0, RENEW_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void serve(String datacenter) {
        while (!server.isClosed()) {
            try (Socket connection = server.accept()) {
                connection.getOutputStream().write(datacenter.getBytes(StandardCharsets.UTF_8));
            } catch (IOException e) {
                // The server was closed, or the caller sees the failure of its connection.
            }
        }
    }
}
