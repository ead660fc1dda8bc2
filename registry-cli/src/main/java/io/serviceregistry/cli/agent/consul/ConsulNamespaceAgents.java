package io.serviceregistry.cli.agent.consul;

import io.serviceregistry.cli.agent.consul.upstream.ConsulCredential;
import io.serviceregistry.cli.agent.consul.upstream.ConsulReply;
import io.serviceregistry.cli.agent.consul.upstream.UpstreamNodeFinder;
import io.serviceregistry.cli.definition.DefinitionException;
import io.serviceregistry.internal.consul.ConsulHeaders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The {@link ConsulAgent} of each namespace. That of a namespace other than the default one runs while it has services, and keeps its state
 * in a folder of its own. One thread starts and stops these agents, and waits for their registrations, so none stops during one.
 * Thread-safe.
 */
public final class ConsulNamespaceAgents {

    /** Maximum number of namespaces besides the default one. Each has its own threads and heartbeats. */
    static final int MAX_NAMESPACES = 64;

    private static final String FOLDER_PREFIX = "consul-namespace-";
    private static final long SWEEP_MILLIS = 2_000;

    private final ScheduledExecutorService thread = ConsulAgent.thread("consul-namespaces");
    private final Map<String, ConsulAgent> others = new ConcurrentHashMap<>();
    private final CompletableFuture<Void> restored = new CompletableFuture<>();
    private final ConsulAgent host;
    private final Path folder;
    private final Consumer<String> log;
    private volatile @Nullable UpstreamNodeFinder finder;
    private volatile int apiPort;
    private volatile boolean stopped;

    ConsulNamespaceAgents(ConsulAgent host, Path folder, Consumer<String> log) {
        this.host = host;
        this.folder = folder;
        this.log = log;
    }

    /** Returns the agent of a namespace, which is empty for the default one, if it runs. */
    public Optional<ConsulAgent> find(String namespace) {
        return namespace.isEmpty() ? Optional.of(host) : Optional.ofNullable(others.get(namespace));
    }

    /** Registers a service, and starts the agent of its namespace if necessary. */
    public CompletableFuture<ConsulReply> register(String namespace, Consumer<ConsulAgentWrites> registration) {
        if (namespace.isEmpty()) {
            return host.write(registration);
        }
        return restored.thenApplyAsync(
                done -> in(
                        namespace,
                        agent -> agent.findRejection()
                                .map(reply -> new ConsulReply(
                                        reply.status(),
                                        "The agent cannot register its node in the namespace " + namespace + ": "
                                                + reply.body()))
                                .orElseGet(() -> agent.write(registration).join())),
                thread);
    }

    /** Changes a service, or fails if its namespace has none. */
    public CompletableFuture<ConsulReply> changeService(
            String namespace, String id, Consumer<ConsulAgentWrites> change) {
        return whenRestored(namespace)
                .thenCompose(done ->
                        find(namespace).map(agent -> agent.write(change)).orElseGet(() -> unknown("service", id)));
    }

    /** Changes a check of a service in a namespace, or of the node, which has no namespace. */
    public CompletableFuture<ConsulReply> changeCheck(
            String namespace, String id, Function<ConsulAgent, CompletableFuture<ConsulReply>> change) {
        return whenRestored(namespace).thenCompose(done -> {
            Optional<ConsulAgent> agent = find(namespace);
            boolean ofNode = agent.orElse(host)
                    .state()
                    .findCheck(id)
                    .filter(check -> check.definition.serviceId().isEmpty())
                    .isPresent();
            return ofNode ? change.apply(host) : agent.map(change).orElseGet(() -> unknown("check", id));
        });
    }

    /** Starts the agents of the configuration and of the saved states, once the host has looked for the registry. */
    void start(CompletableFuture<?> hostReady, UpstreamNodeFinder nodes, int port) {
        finder = nodes;
        apiPort = port;
        var unused = hostReady
                .thenRunAsync(
                        () -> {
                            Set<String> wanted = savedNamespaces();
                            wanted.addAll(host.config().namespaces());
                            wanted.remove("");
                            wanted.forEach(namespace -> logFailure(namespace, in(namespace, agent -> ConsulReply.OK)));
                            var unusedSweeps = thread.scheduleWithFixedDelay(
                                    this::stopEmpty, SWEEP_MILLIS, SWEEP_MILLIS, TimeUnit.MILLISECONDS);
                        },
                        thread)
                .whenComplete((done, failure) -> restored.complete(null));
    }

    /** Gives the host's configuration to the other namespaces. The reply is the first failure, if there is one. */
    CompletableFuture<ConsulReply> define() {
        return restored.thenApplyAsync(
                done -> {
                    List<ConsulReply> replies = Stream.concat(
                                    others.keySet().stream(), host.config().namespaces().stream())
                            .filter(namespace -> !namespace.isEmpty())
                            .sorted()
                            .distinct()
                            .map(namespace -> logFailure(
                                    namespace,
                                    in(
                                            namespace,
                                            agent -> agent.define(host.config()).join())))
                            .toList();
                    return replies.stream()
                            .filter(reply -> !reply.isOk())
                            .findFirst()
                            .orElse(ConsulReply.OK);
                },
                thread);
    }

    /** Removes the node from the other namespaces. Blocks. */
    void leave() {
        stopped = true;
        others.forEach((namespace, agent) ->
                logFailure(namespace, agent.leave(ConsulCredential.AGENT).join()));
    }

    /** Stops the other agents at the same time, because each may wait for the registry. */
    CompletableFuture<Void> stop(boolean restarts) {
        stopped = true;
        thread.shutdown();
        return CompletableFuture.allOf(others.values().stream()
                .map(agent -> CompletableFuture.runAsync(
                        () -> agent.stop(restarts), task -> new Thread(task, "consul-stop").start()))
                .toArray(CompletableFuture<?>[]::new));
    }

    private CompletableFuture<Void> whenRestored(String namespace) {
        return namespace.isEmpty() ? CompletableFuture.completedFuture(null) : restored;
    }

    /** Runs a task with the agent of a namespace, which it starts if necessary. */
    private ConsulReply in(String namespace, Function<ConsulAgent, ConsulReply> task) {
        if (stopped) {
            return new ConsulReply(500, "The agent is stopping");
        }
        ConsulAgent agent = others.get(namespace);
        if (agent == null) {
            if (others.size() >= MAX_NAMESPACES) {
                return new ConsulReply(429, "An agent has services in at most " + MAX_NAMESPACES + " other namespaces");
            }
            agent = host.newNamespace(namespace, folder.resolve(FOLDER_PREFIX + namespace));
            try {
                agent.start(Objects.requireNonNull(finder), apiPort);
            } catch (IOException | DefinitionException e) {
                return new ConsulReply(500, "Cannot use " + e.getMessage());
            }
            others.put(namespace, agent);
        }
        return task.apply(agent);
    }

    private void stopEmpty() {
        others.forEach((namespace, agent) -> {
            try {
                if (!stopped && agent.stopIfEmpty()) {
                    others.remove(namespace);
                }
            } catch (IOException e) {
                others.remove(namespace);
                log.accept("Cannot delete the state of the namespace " + namespace + ": " + e.getMessage());
            }
        });
    }

    private Set<String> savedNamespaces() {
        Set<String> saved = new TreeSet<>();
        if (Files.isDirectory(folder)) {
            try (Stream<Path> entries = Files.list(folder)) {
                entries.map(entry -> String.valueOf(entry.getFileName()))
                        .filter(name -> name.startsWith(FOLDER_PREFIX))
                        .map(name -> ConsulHeaders.selectNamespace(Stream.of(name.substring(FOLDER_PREFIX.length()))))
                        .filter(namespace ->
                                ConsulHeaders.findInvalidNamespace(namespace).isEmpty())
                        .forEach(saved::add);
            } catch (IOException e) {
                log.accept("Cannot restore the services of other namespaces from " + folder + ": " + e.getMessage());
            }
        }
        return saved;
    }

    private ConsulReply logFailure(String namespace, ConsulReply reply) {
        if (!reply.isOk()) {
            log.accept("Namespace " + namespace + ": " + reply);
        }
        return reply;
    }

    private static CompletableFuture<ConsulReply> unknown(String kind, String id) {
        return CompletableFuture.completedFuture(
                ConsulRequestException.unknown(kind, id).toReply());
    }
}
