package io.serviceregistry.cli.agent;

import io.serviceregistry.cli.agent.check.AgentCheckRunner;
import io.serviceregistry.cli.definition.DefinitionException;
import io.serviceregistry.cli.definition.DefinitionReader;
import io.serviceregistry.cli.definition.InstanceDefinition;
import io.serviceregistry.cli.definition.InstanceDefinitionSet;
import io.serviceregistry.cli.definition.YamlOrJsonParser;
import io.serviceregistry.cli.time.CliClock;
import io.serviceregistry.client.Check;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.RegistryClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Registers and health-checks instances on behalf of other processes. Definition files, Docker and the agent's API change the desired
 * instances at any time, and {@link #tick} sends the changes to the registry.
 *
 * <p>Thread-safe. No method waits for the registry or for a health check.
 */
public final class Agent {
    private static final String API_LOCATION = "request";

    private final RegistryClient client;
    private final AgentCheckRunner checker;
    private final CliClock clock;
    private final Duration drain;
    private final Consumer<String> log;
    private final Map<InstanceDefinitionSource, Map<InstanceKey, InstanceDefinition>> defined =
            new EnumMap<>(InstanceDefinitionSource.class);
    private final Map<InstanceDefinitionSource, Set<String>> errors = new EnumMap<>(InstanceDefinitionSource.class);
    private final Map<InstanceKey, AgentManagedInstance> managed = new TreeMap<>();
    /** The request bodies of the instances registered through the API, retained for the agent's state file. */
    private final Map<InstanceKey, String> apiEntries = new HashMap<>();
    /** The saved state of the previous agent process, by instance. An entry is consumed when its instance is defined again. */
    private final Map<InstanceKey, SavedAgentInstance> inherited = new HashMap<>();

    private final Set<CompletableFuture<Void>> deregistrations = ConcurrentHashMap.newKeySet();
    private long inheritedNanos;
    private boolean stopping;
    private boolean handedOver;

    /** The result of a change requested through the agent's API. */
    public enum ChangeResult {
        ACCEPTED,
        UNKNOWN,
        /** Rejected because a file or a container defines the instance. */
        DEFINED_ELSEWHERE,
        FULL,
        ENDING
    }

    /** Creates an agent that reports a removed instance as DRAINING for the duration {@code drain} before deregistering it. */
    public Agent(
            RegistryClient client, AgentCheckRunner checker, CliClock clock, Duration drain, Consumer<String> log) {
        this.client = client;
        this.checker = checker;
        this.clock = clock;
        this.drain = drain;
        this.log = log;
    }

    /** Replaces all instance definitions of a source. Each definition error is logged only once while it persists. */
    public synchronized void define(InstanceDefinitionSource source, InstanceDefinitionSet definitions) {
        if (handedOver) {
            return;
        }
        Set<String> known = errors.getOrDefault(source, Set.of());
        definitions.errors().stream()
                .filter(mistake -> !known.contains(mistake))
                .forEach(log);
        errors.put(source, Set.copyOf(definitions.errors()));

        Map<InstanceKey, InstanceDefinition> before = definedBy(source);
        Map<InstanceKey, InstanceDefinition> now = new HashMap<>(definitions.instances());
        defined.put(source, now);
        Stream.concat(before.keySet().stream(), now.keySet().stream())
                .distinct()
                .filter(key -> !Objects.equals(before.get(key), now.get(key)))
                .forEach(this::reconcile);
    }

    /**
     * Registers an instance through the agent's API. Repeating the same definition has no effect.
     *
     * @throws DefinitionException if the JSON entry is invalid
     */
    public ChangeResult register(InstanceKey key, String entry) {
        return register(DefinitionReader.ofEntry(YamlOrJsonParser.json(API_LOCATION, entry), key), entry);
    }

    private synchronized ChangeResult register(InstanceDefinition definition, String entry) {
        InstanceKey key = definition.key();
        if (stopping) {
            return ChangeResult.ENDING;
        }
        if (isDefinedElsewhere(key)) {
            return ChangeResult.DEFINED_ELSEWHERE;
        }
        if (managed.size() >= DefinitionReader.MAX_INSTANCES && !managed.containsKey(key)) {
            return ChangeResult.FULL;
        }
        definedBy(InstanceDefinitionSource.API).put(key, definition);
        apiEntries.put(key, entry);
        reconcile(key);
        return ChangeResult.ACCEPTED;
    }

    /** Drains and then deregisters an instance that was registered through the agent's API. */
    public synchronized ChangeResult deregister(InstanceKey key) {
        if (handedOver) {
            return ChangeResult.ENDING;
        }
        apiEntries.remove(key);
        if (definedBy(InstanceDefinitionSource.API).remove(key) == null) {
            return isDefinedElsewhere(key) ? ChangeResult.DEFINED_ELSEWHERE : ChangeResult.UNKNOWN;
        }
        reconcile(key);
        return ChangeResult.ACCEPTED;
    }

    /**
     * Deregisters the instance of a container that has crashed, without draining it. If the registry is unreachable, the lease expires,
     * which also counts as a loss.
     */
    public synchronized void onContainerCrash(long incarnation, String reason) {
        if (handedOver) {
            return;
        }
        definedBy(InstanceDefinitionSource.DOCKER).values().removeIf(each -> each.incarnation() == incarnation);
        managed.entrySet().stream()
                .filter(each -> each.getValue().incarnation() == incarnation)
                .map(Map.Entry::getKey)
                .findAny()
                .ifPresent(key -> {
                    close(Objects.requireNonNull(managed.remove(key)), reason);
                    reconcile(key);
                });
    }

    /** Starts or stops draining an instance, regardless of its source. */
    public synchronized ChangeResult drain(InstanceKey key, boolean drained) {
        if (handedOver) {
            return ChangeResult.ENDING;
        }
        AgentManagedInstance instance = managed.get(key);
        if (instance == null || instance.isRemoving()) {
            return ChangeResult.UNKNOWN;
        }
        instance.drain(drained);
        return ChangeResult.ACCEPTED;
    }

    /** Records the result that a service reports for its own TTL check. */
    public synchronized ChangeResult report(InstanceKey key, Check report) {
        if (handedOver) {
            return ChangeResult.ENDING;
        }
        AgentManagedInstance instance = managed.get(key);
        return instance != null && instance.report(report, clock.monotonicNanos())
                ? ChangeResult.ACCEPTED
                : ChangeResult.UNKNOWN;
    }

    /** Returns the status of each instance of this agent, sorted by instance key. */
    public synchronized List<ManagedInstanceStatus> statuses() {
        long nowNanos = clock.monotonicNanos();
        return managed.values().stream()
                .map(instance -> instance.describe(nowNanos))
                .toList();
    }

    /** Returns the current definition errors of all sources. */
    public synchronized List<String> errors() {
        return errors.values().stream().flatMap(Set::stream).sorted().toList();
    }

    /** Starts draining all instances for deregistration, and rejects new ones. */
    public synchronized void shutDown() {
        stopping = true;
        managed.values().forEach(instance -> instance.startRemoval(clock.monotonicNanos()));
    }

    /** Restores the state saved by the previous agent process. Must be called before any source defines instances. */
    public synchronized void takeOver(List<SavedAgentInstance> saved) {
        inheritedNanos = clock.monotonicNanos();
        for (SavedAgentInstance instance : saved) {
            inherited.put(instance.key(), instance);
            try {
                if (instance.apiEntry() != null) {
                    register(instance.key(), instance.apiEntry());
                }
            } catch (DefinitionException e) {
                log.accept(instance.key() + ": not restored: " + e.getMessage());
            }
        }
    }

    /**
     * Stops the agent without deregistering its instances, and returns the state for the next agent process. Do not call {@link #tick} or
     * close the client afterwards.
     */
    public synchronized List<SavedAgentInstance> handOver() {
        stopping = true;
        handedOver = true;
        List<SavedAgentInstance> saved = new ArrayList<>();
        managed.forEach((key, instance) -> {
            if (instance.isRemoving()) {
                close(instance, null);
            } else {
                saved.add(instance.save(isDefinedElsewhere(key) ? null : apiEntries.get(key), clock.monotonicNanos()));
            }
        });
        managed.values().removeIf(AgentManagedInstance::isRemoving);
        return saved;
    }

    /**
     * Renews all leases, so that the next agent process has a full TTL to start. The future completes when the renewals and all pending
     * deregistrations are done.
     */
    public synchronized CompletableFuture<Void> flush() {
        List<Long> leases = managed.values().stream()
                .flatMap(instance -> instance.leaseIds().stream())
                .toList();
        List<CompletableFuture<?>> calls = new ArrayList<>(deregistrations);
        for (int from = 0; from < leases.size(); from += DefinitionReader.MAX_INSTANCES) {
            calls.add(client.async()
                    .renew(leases.subList(from, Math.min(leases.size(), from + DefinitionReader.MAX_INSTANCES))));
        }
        return CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new));
    }

    /** Runs one reconciliation step for each instance. Returns false once all instances are removed after {@link #shutDown}. */
    public synchronized boolean tick() {
        long nowNanos = clock.monotonicNanos();
        if (nowNanos - inheritedNanos > AgentStateFile.MAX_AGE.toNanos()) {
            inherited.clear();
        }
        for (Iterator<AgentManagedInstance> all = managed.values().iterator(); all.hasNext(); ) {
            AgentManagedInstance instance = all.next();
            if (instance.hasDrained(drain, nowNanos) && (stopping || !instance.awaitsRegistry())) {
                close(instance, null);
                all.remove();
            } else {
                instance.tick(nowNanos);
            }
        }
        return !stopping || !managed.isEmpty();
    }

    private void close(AgentManagedInstance instance, @Nullable String crash) {
        CompletableFuture<Void> closed = instance.close(crash);
        deregistrations.add(closed);
        var unused = closed.whenComplete((done, failure) -> deregistrations.remove(closed));
    }

    private void reconcile(InstanceKey key) {
        List<InstanceDefinition> candidates = defined.values().stream()
                .flatMap(source -> Stream.ofNullable(source.get(key)))
                .toList();
        if (stopping || candidates.isEmpty()) {
            Optional.ofNullable(managed.get(key)).ifPresent(instance -> instance.startRemoval(clock.monotonicNanos()));
            return;
        }
        InstanceDefinition first = candidates.get(0);
        candidates.stream()
                .skip(1)
                .forEach(other ->
                        log.accept(DefinitionReader.duplicateError(first, other).getMessage()));
        managed.computeIfAbsent(key, absent -> new AgentManagedInstance(first, client, checker, log))
                .define(first, inherited.remove(key), clock.monotonicNanos());
    }

    private boolean isDefinedElsewhere(InstanceKey key) {
        return definedBy(InstanceDefinitionSource.FILE).containsKey(key)
                || definedBy(InstanceDefinitionSource.DOCKER).containsKey(key);
    }

    private Map<InstanceKey, InstanceDefinition> definedBy(InstanceDefinitionSource source) {
        return defined.computeIfAbsent(source, absent -> new HashMap<>());
    }
}
