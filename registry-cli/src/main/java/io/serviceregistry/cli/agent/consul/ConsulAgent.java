package io.serviceregistry.cli.agent.consul;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.serviceregistry.checks.HealthCheckEngine;
import io.serviceregistry.cli.agent.check.AgentCheckRunner;
import io.serviceregistry.cli.agent.consul.config.ConsulAgentConfig;
import io.serviceregistry.cli.agent.consul.upstream.AgentIdentity;
import io.serviceregistry.cli.agent.consul.upstream.ConsulCredential;
import io.serviceregistry.cli.agent.consul.upstream.ConsulReply;
import io.serviceregistry.cli.agent.consul.upstream.ConsulUpstream;
import io.serviceregistry.cli.agent.consul.upstream.UpstreamNodeFinder;
import io.serviceregistry.cli.definition.DefinitionException;
import io.serviceregistry.cli.time.CliClock;
import io.serviceregistry.client.CheckStatus;
import io.serviceregistry.internal.output.LogRateLimiter;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the agent's Consul node. Three threads block independently of each other: one changes the local state and writes it to the catalog,
 * one sends heartbeats, and one finds the registry's nodes. Thread-safe.
 *
 * <p>The registry has one Consul node per namespace, so the agent of the default namespace, the host, starts
 * {@linkplain ConsulNamespaceAgents another one} for each other namespace in which it has services.
 */
public final class ConsulAgent {
    private static final long TICK_MILLIS = 100;
    /** TTL checks that expire within one step share a sync, which bounds the syncs per tick. */
    private static final long EXPIRY_STEP_MILLIS = 10;
    /** Interval at which the results of TTL checks are saved. Registrations are saved before they are acknowledged. */
    private static final long SAVE_MILLIS = 1_000;

    private static final long FIND_RETRY_MILLIS = 2_000;
    private static final long FIND_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();
    /** The catalog is compared with the local state once in this many TTLs of the node. */
    private static final int TTLS_PER_COMPARISON = 3;

    private final ScheduledExecutorService syncThread = thread("consul-sync");
    private final ScheduledExecutorService heartbeatThread = thread("consul-heartbeat");
    private final ScheduledExecutorService finderThread = thread("consul-members");
    private final CompletableFuture<Boolean> firstHeartbeat = new CompletableFuture<>();
    private final AtomicBoolean unsaved = new AtomicBoolean(true);

    private final ConsulAgentOptions options;
    private final AgentIdentity identity;
    private final CliClock clock;
    private final Consumer<String> log;
    private final LocalConsulState state;
    private final ConsulAgentStateFile stateFile;
    private final ConsulCatalogWriter catalog;
    private final ConsulAntiEntropy antiEntropy;
    private final ConsulAgentWrites writes;
    private final ConsulNodeHeartbeat heartbeat;
    private final RejectedRegistrationLog rejections;
    private final ConsulUpstream upstream;
    private final @Nullable ConsulAgent host;
    private final ConsulNamespaceAgents namespaces;

    /** Fixed at startup for all namespaces, because only the startup verifies that no caller on the network can run scripts. */
    private final boolean remoteScripts;

    private volatile ConsulAgentConfig config;
    private volatile String address = "";
    private volatile boolean stopping;
    private volatile long syncedNanos;

    private volatile ConsulReply lastHeartbeat = ConsulReply.OK;
    private List<LocalConsulCheck> hostChecks = List.of(); // confined to the sync thread
    private boolean hostInMaintenance; // confined to the sync thread
    private String saveError = ""; // confined to the sync thread
    private int heartbeatStatus; // confined to the heartbeat thread
    private long nextFindNanos; // confined to the finder thread

    public ConsulAgent(
            ConsulAgentOptions options,
            ConsulAgentConfig config,
            ConsulUpstream upstream,
            AgentCheckRunner checks,
            CliClock clock,
            Consumer<String> log) {
        this(
                options,
                config,
                upstream,
                new LocalConsulState(checks, upstream, upstream.consulNode(), clock),
                options.dataDirectory(),
                clock,
                log,
                null);
    }

    private ConsulAgent(
            ConsulAgentOptions options,
            ConsulAgentConfig config,
            ConsulUpstream upstream,
            LocalConsulState state,
            Path folder,
            CliClock clock,
            Consumer<String> log,
            @Nullable ConsulAgent host) {
        this.upstream = upstream;
        this.host = host;
        this.options = options;
        this.config = config;
        this.identity = upstream.identity();
        this.clock = clock;
        this.log = log;
        this.nextFindNanos = clock.monotonicNanos();
        this.syncedNanos = clock.monotonicNanos();
        this.state = state;
        stateFile = new ConsulAgentStateFile(folder, state.node(), clock);
        catalog = new ConsulCatalogWriter(upstream, state.namespace(), options.ttl(), log);
        antiEntropy =
                new ConsulAntiEntropy(state, catalog, clock, options.ttl().multipliedBy(TTLS_PER_COMPARISON), log);
        remoteScripts = host == null ? options.remoteScripts() || config.remoteScripts() : host.remoteScripts;
        writes = new ConsulAgentWrites(state, catalog, antiEntropy, identity, remoteScripts);
        heartbeat = new ConsulNodeHeartbeat(upstream, state.namespace(), clock, options.ttl());
        rejections = new RejectedRegistrationLog(new LogRateLimiter(clock::monotonicNanos), log);
        namespaces = host == null ? new ConsulNamespaceAgents(this, folder, log) : host.namespaces;
    }

    /**
     * Loads the definitions and the saved state, and starts the threads. Writes wait until then.
     *
     * @param apiPort the configured port of the agent's Consul API, or -1 if it is off
     * @throws IOException if the state file cannot be read, or its folder is not writable
     * @throws DefinitionException if checks would present the agent's certificate for the registry
     */
    public void start(UpstreamNodeFinder finder, int apiPort) throws IOException {
        Optional<String> formerName;
        try {
            formerName = stateFile.open(apiPort);
            apply(config);
            stateFile.restore(state, remoteScripts, log);
            writes.define(config); // a check in a file may belong to a restored service
            antiEntropy.onLoaded();
        } catch (IOException e) {
            throw new IOException(stateFile + ": " + describe(e), e);
        }
        if (host == null) {
            every(finderThread, FIND_RETRY_MILLIS, () -> findNodes(finder));
            namespaces.start(firstHeartbeat, finder, apiPort);
        }
        // Queued behind the first search, which determines the default address.
        finderThread.execute(() -> scheduleHeartbeat(finder, Duration.ZERO));
        every(syncThread, TICK_MILLIS, this::tick);
        every(syncThread, SAVE_MILLIS, this::saveIfChanged);
        formerName.ifPresent(name -> {
            log.accept("Consul node " + state.node() + " continues with the saved state of " + name);
            removeFormerNode(name);
        });
    }

    /** Returns the agents of all namespaces. */
    public ConsulNamespaceAgents namespaces() {
        return namespaces;
    }

    /** Returns an agent for another namespace of this node, which is not started. */
    ConsulAgent newNamespace(String namespace, Path folder) {
        return new ConsulAgent(
                options,
                config,
                upstream,
                state.newNamespace(namespace),
                folder,
                clock,
                line -> log.accept("Namespace " + namespace + ": " + line),
                this);
    }

    ConsulAgentConfig config() {
        return config;
    }

    LocalConsulState state() {
        return state;
    }

    /** Returns the registry's reply to the last heartbeat, if it has rejected that. Blocks until the first one. */
    Optional<ConsulReply> findRejection() {
        firstHeartbeat.join();
        return Optional.of(lastHeartbeat).filter(reply -> !reply.isOk() && !reply.isUnavailable());
    }

    /** Takes over a configuration that the host has read. */
    CompletableFuture<ConsulReply> define(ConsulAgentConfig next) {
        return write(unused -> apply(next));
    }

    /**
     * Removes the node from this namespace, stops and deletes the state, if no service is left. Blocks, and returns true if it has
     * stopped.
     */
    boolean stopIfEmpty() throws IOException {
        if (!state.services().isEmpty() || !firstHeartbeat.isDone()) {
            return false;
        }
        boolean rejected = findRejection().isPresent();
        if (!rejected
                && !(catalog.isAvailable()
                        && leave(ConsulCredential.AGENT).join().isOk())) {
            return false;
        }
        stop(false);
        stateFile.delete();
        return true;
    }

    /** Returns a new reader, which keeps its own record of what callers may see. */
    public ConsulAgentReads reads() {
        return new ConsulAgentReads(state, identity, clock);
    }

    /** Returns true if the registry accepts the agent's heartbeats. */
    public boolean isRegistered() {
        return catalog.isAvailable();
    }

    /** Returns true if the registry accepts the agent's heartbeats, or if the first one is still pending. */
    public boolean mayReachRegistry() {
        return !firstHeartbeat.isDone() || catalog.isAvailable();
    }

    /** Returns the credential of a request, which has the default token if it brings none. */
    public ConsulCredential credential(String token) {
        return ConsulCredential.ofCaller(token.isEmpty() ? config.defaultToken() : token);
    }

    public RejectedRegistrationLog rejections() {
        return rejections;
    }

    /** Runs a change on the sync thread, and saves the state before the future completes. */
    public CompletableFuture<ConsulReply> write(Consumer<ConsulAgentWrites> change) {
        return onSyncThread(() -> {
            change.accept(writes);
            antiEntropy.sync();
            unsaved.set(true);
            saveIfChanged();
            return saveError.isEmpty()
                    ? ConsulReply.OK
                    : new ConsulReply(
                            500, "The change is in effect, but cannot be saved in " + stateFile + ": " + saveError);
        });
    }

    /** Updates a TTL check. The owner's report of an unchanged status is recorded at once, however busy the registry is. */
    public CompletableFuture<ConsulReply> report(
            String checkId, CheckStatus status, String output, ConsulCredential caller) {
        Optional<LocalConsulCheck> unchanged = state.findCheck(checkId)
                .filter(check -> check.isTtl()
                        && check.result().status() == status
                        && identity.areSame(state.ownerOf(check), caller));
        if (unchanged.isPresent()) {
            unchanged.get().report(new LocalConsulCheck.Result(status, output), caller);
            unsaved.set(true);
            return CompletableFuture.completedFuture(ConsulReply.OK);
        }
        return onSyncThread(() -> {
            writes.report(checkId, status, output, caller);
            unsaved.set(true);
            return ConsulReply.OK;
        });
    }

    /** Reads the configuration files again. If one is invalid, nothing changes. */
    public CompletableFuture<ConsulReply> reload() {
        return write(unused -> {
                    try {
                        ConsulAgentConfig next = options.readConfig();
                        options.requireLostSettingsAllowed(next);
                        apply(next);
                    } catch (DefinitionException e) {
                        log.accept("Keeping the previous Consul configuration: " + e.getMessage());
                        throw new ConsulRequestException(500, "Failed to reload the configuration: " + e.getMessage());
                    }
                })
                .thenCompose(reply -> reply.isOk() ? namespaces.define() : CompletableFuture.completedFuture(reply));
    }

    /** Removes the node and its services from the catalog for good, if the caller has the permission. The saved state remains. */
    public CompletableFuture<ConsulReply> leave(ConsulCredential caller) {
        return onSyncThread(() -> {
            writes.authorize("", ConsulCredential.AGENT, caller);
            ConsulReply reply = heartbeat.leave(caller);
            stopping |= reply.isOk();
            if (stopping && host == null) {
                namespaces.leave();
            }
            return reply;
        });
    }

    /** Stops the agent. Unless it restarts, the node leaves the catalog as {@code leave_on_terminate} says. */
    public void stop(boolean restarts) {
        stopping = true;
        CompletableFuture<Void> others =
                host == null ? namespaces.stop(restarts) : CompletableFuture.completedFuture(null);
        finderThread.shutdown();
        heartbeatThread.shutdown();
        CompletableFuture.runAsync(
                        () -> {
                            saveIfChanged();
                            if (restarts) { // gives the next process a full TTL
                                var unused = heartbeat.send(config, address, nodeId());
                            } else if (config.leaveOnTerminate()) {
                                ConsulReply reply = heartbeat.leave(ConsulCredential.AGENT);
                                log.accept("Consul node " + state.node()
                                        + (reply.isOk() ? " has left" : " could not leave: " + reply));
                            }
                        },
                        syncThread)
                .completeOnTimeout(null, restarts ? 3 : 10, TimeUnit.SECONDS)
                .join();
        syncThread.shutdown();
        others.join();
        try {
            stateFile.close();
        } catch (IOException e) {
            log.accept("Cannot unlock " + stateFile + ": " + e.getMessage());
        }
    }

    private void apply(ConsulAgentConfig next) {
        if (next.checkTls().findCertificate().filter(identity::isOwnCertificate).isPresent()) {
            throw new DefinitionException(
                    "cert_file",
                    "is also the agent's certificate for the registry, so any caller could use its permissions through a"
                            + " check; give the checks another certificate, or authenticate the agent with --token-file");
        }
        config = next;
        state.setTls(next.checkTls().toProbeTls());
        writes.define(next);
        if (host == null && !options.configPaths().isEmpty()) {
            next.warnings().forEach(warning -> log.accept("warning: " + warning));
            if (remoteScripts != (options.remoteScripts() || next.remoteScripts())) {
                log.accept("warning: the change of enable_script_checks takes effect only after a restart");
            }
            log.accept("Read the Consul configuration; services: "
                    + next.services().size() + ", checks: " + next.checks().size());
        }
    }

    /** Runs a task once the first heartbeat has shown whether the registry is available. */
    private CompletableFuture<ConsulReply> onSyncThread(Supplier<ConsulReply> task) {
        return firstHeartbeat.thenApplyAsync(
                sent -> {
                    try {
                        return stopping ? new ConsulReply(500, "The agent is stopping") : task.get();
                    } catch (ConsulRequestException e) {
                        return e.toReply();
                    }
                },
                syncThread);
    }

    private String nodeId() {
        return host == null ? stateFile.nodeId() : host.nodeId();
    }

    /** Has the catalog drop the checks and the maintenance mode that the host no longer has. Anti-entropy writes new ones by itself. */
    private void followHost() {
        if (hostChecks.stream()
                .anyMatch(check -> state.findCheck(check.definition.id()).isEmpty())) {
            antiEntropy.requestComparison();
        }
        hostChecks = state.checksOf("");
        boolean inMaintenance = state.nodeMaintenance() != null;
        if (hostInMaintenance && !inMaintenance) {
            antiEntropy.forgetMaintenance("");
        }
        hostInMaintenance = inMaintenance;
    }

    private void tick() {
        if (host != null) {
            followHost();
        }

        // A TTL that ends before the next tick gets a sync of its own, so that the catalog does not show the check as
        // passing meanwhile.
        state.checks().stream()
                .map(LocalConsulCheck::timeLeft)
                .filter(left -> !left.isZero() && left.toMillis() < TICK_MILLIS)
                .map(left -> (left.toMillis() / EXPIRY_STEP_MILLIS + 1) * EXPIRY_STEP_MILLIS)
                .distinct()
                .forEach(millis -> {
                    var unused = syncThread.schedule(antiEntropy::sync, millis, TimeUnit.MILLISECONDS);
                });
        for (LocalConsulCheck check : state.checks()) {
            if (check.isCriticalTooLong()) {
                state.findService(check.definition.serviceId()).ifPresent(service -> {
                    log.accept("Deregistering service " + service.id() + ", because " + check.definition
                            + " has been critical for too long");
                    writes.removeCritical(service, check);
                    unsaved.set(true);
                });
            }
        }
        antiEntropy.sync();
        syncedNanos = clock.monotonicNanos();
    }

    /** Saves the state. After a failure it stays unsaved, so the next call tries again. */
    private void saveIfChanged() {
        if (!unsaved.getAndSet(false)) {
            return;
        }
        String error = "";
        try {
            stateFile.save(state);
        } catch (IOException e) {
            unsaved.set(true);
            error = describe(e);
        }
        if (!error.equals(saveError)) {
            log.accept(
                    error.isEmpty() ? "Saved " + stateFile : "Cannot write " + stateFile + ": " + error + "; retrying");
        }
        saveError = error;
    }

    private static String describe(IOException failure) {
        String reason = failure instanceof FileSystemException e ? e.getReason() : failure.getMessage();
        return Objects.requireNonNullElse(reason, failure.getClass().getSimpleName());
    }

    /**
     * Removes the node that the host had before it was renamed, once that has had time to fail. If it is still alive then, it belongs to
     * another host, such as the original of a clone.
     */
    private void removeFormerNode(String name) {
        Runnable attempt = () -> {
            if (catalog.removeIfFailed(name)) {
                log.accept("Removed the former Consul node " + name);
            } else if (!catalog.isAvailable()) {
                removeFormerNode(name);
            }
        };
        var unused = syncThread.schedule(
                guarded(attempt),
                options.ttl().multipliedBy(TTLS_PER_COMPARISON).toMillis(),
                TimeUnit.MILLISECONDS);
    }

    private void scheduleHeartbeat(UpstreamNodeFinder finder, Duration delay) {
        Runnable beat = () -> {
            guarded(() -> sendHeartbeat(finder)).run();
            guarded(() -> scheduleHeartbeat(finder, heartbeat.pause())).run();
        };
        var unused = heartbeatThread.schedule(beat, delay.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Sends a heartbeat, unless the sync thread is stuck, as on a hung disk: the heartbeat would keep outdated results valid. */
    private void sendHeartbeat(UpstreamNodeFinder finder) {
        if (clock.monotonicNanos() - syncedNanos >= HealthCheckEngine.MAX_RESULT_AGE.toNanos()) {
            if (heartbeatStatus != 0) {
                log.accept("Consul node " + state.node()
                        + " sends no heartbeats, because the agent cannot report check results;" + " check the disk of "
                        + stateFile);
            }
            heartbeatStatus = 0;
            return;
        }
        String configured = options.address().isEmpty() ? config.address() : options.address();
        address = configured.isEmpty() ? finder.localAddress() : configured;
        if (host == null && stateFile.updateNodeId(address)) {
            unsaved.set(true);
        }
        identity.reloadToken();
        heartbeat.send(config, address, nodeId()).ifPresent(reply -> {
            if (!catalog.isAvailable()) {
                antiEntropy.requestComparison();
            }
            catalog.setAvailable(reply.isOk());
            if (reply.status() != heartbeatStatus) {
                log.accept("Consul node " + state.node()
                        + (reply.isOk() ? " is registered" : " cannot send its heartbeat: " + reply));
            }
            heartbeatStatus = reply.status();
            lastHeartbeat = reply;
            firstHeartbeat.complete(true);
        });
    }

    private void findNodes(UpstreamNodeFinder finder) {
        if (!catalog.isAvailable() || finder.needsRefresh() || clock.monotonicNanos() - nextFindNanos >= 0) {
            String earlierAdvice = finder.advice();
            boolean complete = finder.refresh();
            if (earlierAdvice.isEmpty() && !finder.advice().isEmpty()) {
                log.accept("warning: " + finder.advice());
            }
            nextFindNanos = clock.monotonicNanos() + FIND_INTERVAL_NANOS / (complete ? 1 : 10);
        }
    }

    private void every(ScheduledExecutorService thread, long millis, Runnable task) {
        var unused = thread.scheduleWithFixedDelay(guarded(task), 0, millis, TimeUnit.MILLISECONDS);
    }

    private Runnable guarded(Runnable task) {
        return () -> {
            try {
                if (!stopping) {
                    task.run();
                }
            } catch (RuntimeException e) { // an uncaught exception would cancel the periodic task
                if (!stopping) {
                    log.accept("Unexpected error on the thread "
                            + Thread.currentThread().getName() + ": " + e);
                }
            }
        };
    }

    static ScheduledExecutorService thread(String name) {
        return Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory(name, true));
    }
}
