package io.serviceregistry.node.boot;

import io.serviceregistry.internal.file.DurableFiles;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.boot.logging.EmbeddedLogLevels;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.NodeConfigLoader;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.fault.ExitCode;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.node.time.SystemClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A single-node cluster in this JVM, for development and for application tests. It is a real node that writes its Raft log to disk and
 * listens on free loopback ports. Its key-value store is enabled. This class is the only Java API of {@code registry-node}.
 *
 * <pre>{@code
 * try (EmbeddedRegistry registry = EmbeddedRegistry.start();
 *         RegistryClient client = RegistryClient.builder().addresses(registry.address()).build()) {
 *     client.register(InstanceSpec.of("payments", "p1", "http://127.0.0.1:8001"));
 * }
 * }</pre>
 *
 * <p>Thread-safe. A fatal error stops the node but not the JVM. Requests then fail, and {@link #fault()} returns the cause.
 */
public final class EmbeddedRegistry implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedRegistry.class);
    private static final Duration READY_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration READY_POLL = Duration.ofMillis(10);
    private static final int PORTS = 3;

    /** Maximum number of start attempts. Another process may bind a free port before the node does. */
    private static final int ATTEMPTS = 5;

    private final Node node;
    private final HostPort address;
    private final EmbeddedFaultHandler faults;
    private final @Nullable Path temporary;
    private final AtomicBoolean closed = new AtomicBoolean();

    private EmbeddedRegistry(Node node, HostPort address, EmbeddedFaultHandler faults, @Nullable Path temporary) {
        this.node = node;
        this.address = address;
        this.faults = faults;
        this.temporary = temporary;
    }

    /**
     * Starts a registry in a temporary directory, which is deleted on close. Returns when the registry is ready.
     *
     * @throws IllegalStateException if the registry fails to start
     */
    public static EmbeddedRegistry start() {
        EmbeddedLogLevels.applyDefaults();
        try {
            return startTemporary(Files.createTempDirectory("embedded-registry-"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Starts a registry that stores its data in the given directory, and loads any data that a previous run left there.
     *
     * @throws IllegalStateException if the registry fails to start
     */
    public static EmbeddedRegistry start(Path directory) {
        EmbeddedLogLevels.applyDefaults();
        return start(directory, null);
    }

    /** Starts a registry in a directory that is deleted on close, or at once if the start fails. */
    static EmbeddedRegistry startTemporary(Path directory) {
        try {
            return start(directory, directory);
        } catch (RuntimeException | Error e) {
            if (Files.exists(directory)) {
                delete(directory);
            }
            throw e;
        }
    }

    private static EmbeddedRegistry start(Path directory, @Nullable Path temporary) {
        StartException last = null;
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            try {
                return startOnce(directory, temporary);
            } catch (StartException e) {
                last = e;
                if (e.exitCode() != ExitCode.PORT_BUSY) {
                    break;
                }
            }
        }
        throw new IllegalStateException("failed to start the embedded registry: " + last, last);
    }

    private static EmbeddedRegistry startOnce(Path directory, @Nullable Path temporary) throws StartException {
        NodeConfig config = NodeConfigLoader.parse(yaml(directory, FreePorts.find(PORTS)), Map.of());
        EmbeddedFaultHandler faults = new EmbeddedFaultHandler();
        Node node = Node.start(config, faults);
        faults.onFirstFault(() -> {
            var unused = node.stop();
        });
        EmbeddedRegistry registry = new EmbeddedRegistry(node, config.self().grpc(), faults, temporary);
        try {
            registry.awaitReady();
        } catch (IllegalStateException e) {
            registry.close();
            throw e;
        }
        return registry;
    }

    /** Returns the gRPC address for clients, as "host:port". */
    public String address() {
        EmbeddedLogLevels.applyDefaults(); // Spring Boot may have reset the log levels since the registry started.
        return address.toString();
    }

    /** Returns the fatal error that stopped the registry, or empty if there was none. */
    public Optional<String> fault() {
        return faults.firstFault();
    }

    /** Stops the registry. Further calls have no effect. */
    @Override
    public void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        EmbeddedLogLevels.applyDefaults();
        node.stop().ifPresent(problem -> LOG.warn("The embedded registry did not stop in time: {}", problem));
        if (temporary != null) {
            delete(temporary);
        }
    }

    private void awaitReady() {
        Clock clock = new SystemClock();
        long startNanos = clock.monotonicNanos();
        while (!node.isReady()) {
            if (clock.monotonicNanos() - startNanos > READY_TIMEOUT.toNanos()
                    || Thread.currentThread().isInterrupted()) {
                throw new IllegalStateException("the embedded registry is not ready after " + READY_TIMEOUT
                        + faults.firstFault().map(fault -> ": " + fault).orElse(""));
            }
            LockSupport.parkNanos(READY_POLL.toNanos());
        }
    }

    private static String yaml(Path directory, List<Integer> ports) {
        return """
            cluster:
              id: embedded
              members:
                - {id: n1, grpc: "127.0.0.1:%d", peer: "127.0.0.1:%d", raft: "127.0.0.1:%d"}
            node:
              id: n1
              data-dir: "%s"
            membership:
              allow-bootstrap: true
            backup:
              keep: 0
            raft:
              election-timeout-min: 150ms
              election-timeout-max: 300ms
            checks:
              allow: loopback
            stop:
              drain: 1s
            """.formatted(
                ports.get(0),
                ports.get(1),
                ports.get(2),
                directory.toAbsolutePath().toString().replace("\\", "\\\\").replace("\"", "\\\""));
    }

    private static void delete(Path directory) {
        try {
            DurableFiles.deleteTree(directory);
        } catch (IOException e) {
            LOG.warn("Failed to delete the temporary directory {}", directory, e);
        }
    }
}
