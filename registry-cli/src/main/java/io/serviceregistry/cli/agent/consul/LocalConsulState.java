package io.serviceregistry.cli.agent.consul;

import io.serviceregistry.checks.HealthProber;
import io.serviceregistry.checks.ProbeGroup;
import io.serviceregistry.checks.ProbeResult;
import io.serviceregistry.checks.ProbeSchedule;
import io.serviceregistry.checks.ProbeTls;
import io.serviceregistry.cli.agent.check.AgentCheckRunner;
import io.serviceregistry.cli.agent.consul.config.AgentCheckDefinition;
import io.serviceregistry.cli.agent.consul.upstream.ConsulCredential;
import io.serviceregistry.cli.agent.consul.upstream.ConsulUpstream;
import io.serviceregistry.cli.definition.CheckDefinition;
import io.serviceregistry.cli.definition.CheckKind;
import io.serviceregistry.cli.time.CliClock;
import io.serviceregistry.client.CheckStatus;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The services and checks of the agent's Consul node, which are the source of truth for the catalog. A check runs while it is part of this
 * state. Any thread may read; only the sync thread writes.
 *
 * <p>Each namespace has a state of its own. That of the default namespace has the checks and the maintenance mode of the node, which the
 * others show as if they were theirs.
 */
final class LocalConsulState {
    /** Maximum number of services, and of checks. Bounds the memory that local callers can use. */
    static final int MAX_ENTRIES = 2_000;

    private static final Duration ALIAS_INTERVAL = Duration.ofSeconds(2);

    private final Map<String, LocalConsulService> services = new ConcurrentSkipListMap<>();
    private final Map<String, LocalConsulCheck> checks = Collections.synchronizedMap(new LinkedHashMap<>());
    private final Map<String, RunningProbes> probes = new HashMap<>(); // confined to the sync thread
    private final AgentCheckRunner runner;
    private final ConsulUpstream upstream;
    private final String node;
    private final CliClock clock;
    private final String namespace;
    private final @Nullable LocalConsulState host;
    private volatile @Nullable String nodeMaintenance;
    private volatile ProbeTls tls = AgentCheckRunner.DEFAULT_TLS;

    LocalConsulState(AgentCheckRunner runner, ConsulUpstream upstream, String node, CliClock clock) {
        this(runner, upstream, node, clock, "", null);
    }

    private LocalConsulState(
            AgentCheckRunner runner,
            ConsulUpstream upstream,
            String node,
            CliClock clock,
            String namespace,
            @Nullable LocalConsulState host) {
        this.namespace = namespace;
        this.host = host;
        this.runner = runner;
        this.upstream = upstream;
        this.node = node;
        this.clock = clock;
    }

    /** Returns an empty state for another namespace of the same node. */
    LocalConsulState newNamespace(String other) {
        return new LocalConsulState(runner, upstream, node, clock, other, this);
    }

    String node() {
        return node;
    }

    /** Returns the namespace, which is empty for the default one. */
    String namespace() {
        return namespace;
    }

    List<LocalConsulService> services() {
        return List.copyOf(services.values());
    }

    /** Returns all checks in the order in which they were first defined. */
    List<LocalConsulCheck> checks() {
        return host == null
                ? ownChecks()
                : Stream.concat(
                                host.checksOf("").stream().filter(check -> !checks.containsKey(check.definition.id())),
                                ownChecks().stream())
                        .toList();
    }

    /** Returns the checks that this state runs. */
    List<LocalConsulCheck> ownChecks() {
        return List.copyOf(checks.values());
    }

    /** Returns the checks of a service, or of the node if the id is empty. */
    List<LocalConsulCheck> checksOf(String serviceId) {
        return checks().stream()
                .filter(check -> check.definition.serviceId().equals(serviceId))
                .toList();
    }

    Optional<LocalConsulService> findService(String id) {
        return Optional.ofNullable(services.get(id));
    }

    Optional<LocalConsulCheck> findCheck(String id) {
        return Optional.ofNullable(checks.get(id))
                .or(() -> host == null
                        ? Optional.empty()
                        : host.findCheck(id)
                                .filter(check -> check.definition.serviceId().isEmpty()));
    }

    /**
     * Returns the credential with which a check is reported: that of its service, or its own for a check of the node. In other
     * namespaces, the agent reports the checks of the node.
     */
    ConsulCredential ownerOf(LocalConsulCheck check) {
        return findService(check.definition.serviceId())
                .map(LocalConsulService::owner)
                .orElse(host == null ? check.owner : ConsulCredential.AGENT);
    }

    @Nullable
    String nodeMaintenance() {
        return host == null ? nodeMaintenance : host.nodeMaintenance();
    }

    void setNodeMaintenance(@Nullable String reason) {
        nodeMaintenance = reason;
    }

    /** Sets the roots and the client certificate of all checks, including the running ones. */
    void setTls(ProbeTls next) {
        tls = next;
    }

    /** Returns a check that does not run yet, with the result of the check that it would replace. */
    LocalConsulCheck prepare(AgentCheckDefinition definition, ConsulCredential owner, boolean fromFile) {
        LocalConsulCheck check = new LocalConsulCheck(definition, owner, fromFile, clock);
        findCheck(definition.id()).ifPresent(check::inherit);
        return check;
    }

    void put(LocalConsulService service) {
        services.put(service.id(), service);
    }

    /** Adds or replaces a check. If its probes are unchanged, they keep their timer and their counts. */
    void put(LocalConsulCheck check) {
        String id = check.definition.id();
        RunningProbes running = probes.get(id);
        if (running == null || !running.handOver(check)) {
            stopProbes(id);
            probes.put(id, new RunningProbes(check, listener -> startProbes(check, listener)));
        }
        checks.put(id, check);
    }

    void removeService(String id) {
        checksOf(id).forEach(this::remove);
        services.remove(id);
    }

    void remove(LocalConsulCheck check) {
        checks.remove(check.definition.id());
        stopProbes(check.definition.id());
    }

    private Runnable startProbes(LocalConsulCheck check, Consumer<ProbeResult> listener) {
        AgentCheckDefinition definition = check.definition;
        ProbeGroup group = new ProbeGroup(namespace, definition.serviceId());
        if (definition.kind() instanceof CheckKind.ConsulAlias alias) {
            HealthProber prober = new ConsulAliasProber(
                    upstream,
                    namespace,
                    alias.node().isEmpty() ? node : alias.node(),
                    alias.serviceId(),
                    definition.id(),
                    check.owner);
            // The request times out first, so that an outage of the registry is not a failed probe.
            return runner.start(
                    prober, group, new ProbeSchedule(ALIAS_INTERVAL, Duration.ofMinutes(5), 1, 1), listener);
        }
        return runner.start(
                new CheckDefinition(definition.id(), definition.kind(), definition.schedule(), CheckStatus.CRITICAL),
                group,
                CheckStatus.CRITICAL,
                () -> tls,
                listener);
    }

    private void stopProbes(String checkId) {
        RunningProbes running = probes.remove(checkId);
        if (running != null) {
            running.stop();
        }
    }
}
