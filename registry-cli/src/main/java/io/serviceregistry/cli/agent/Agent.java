package io.serviceregistry.cli.agent;

import io.serviceregistry.cli.agent.check.Checker;
import io.serviceregistry.cli.agent.definition.Definition;
import io.serviceregistry.cli.agent.definition.DefinitionException;
import io.serviceregistry.cli.agent.definition.DefinitionReader;
import io.serviceregistry.cli.agent.definition.Definitions;
import io.serviceregistry.cli.agent.definition.Document;
import io.serviceregistry.cli.time.Clock;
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

/**
 * Registers and health-checks instances on behalf of other processes. Definition files, Docker and the agent's API change the desired
 * instances at any time, and {@link #tick} sends the changes to the registry.
 *
 * <p>Thread-safe. No method waits for the registry or for a health check.
 */
public final class Agent {
    private static final String API_PLACE = "request";

    private final RegistryClient client;
    private final Checker checker;
    private final Clock clock;
    private final Duration drain;
    private final Consumer<String> log;
    private final Map<Source, Map<InstanceKey, Definition>> defined = new EnumMap<>(Source.class);
    private final Map<Source, Set<String>> mistakes = new EnumMap<>(Source.class);
    private final Map<InstanceKey, KeptInstance> kept = new TreeMap<>();
    /** The request bodies of the instances registered through the API, retained for the agent's state file. */
    private final Map<InstanceKey, String> apiEntries = new HashMap<>();
    /** The saved state of the previous agent process, by instance. An entry is consumed when its instance is defined again. */
    private final Map<InstanceKey, SavedInstance> inherited = new HashMap<>();

    private final Set<CompletableFuture<Void>> deregistrations = ConcurrentHashMap.newKeySet();
    private long inheritedNanos;
    private boolean ending;
    private boolean handedOver;

    /** The result of a change requested through the agent's API. */
    public enum Verdict {
        ACCEPTED,
        UNKNOWN,
        /** Rejected because a file or a container defines the instance. */
        DEFINED_ELSEWHERE,
        FULL,
        ENDING
    }

    /** Creates an agent that reports a removed instance as DRAINING for the duration {@code drain} before deregistering it. */
    public Agent(RegistryClient client, Checker checker, Clock clock, Duration drain, Consumer<String> log) {
        this.client = client;
        this.checker = checker;
        this.clock = clock;
        this.drain = drain;
        this.log = log;
    }

    /** Replaces all instance definitions of a source. Each definition error is logged only once while it persists. */
    public synchronized void define(Source source, Definitions definitions) {
        if (handedOver) {
            return;
        }
        Set<String> known = mistakes.getOrDefault(source, Set.of());
        definitions.mistakes().stream()
                .filter(mistake -> !known.contains(mistake))
                .forEach(log);
        mistakes.put(source, Set.copyOf(definitions.mistakes()));

        Map<InstanceKey, Definition> before = definedBy(source);
        Map<InstanceKey, Definition> now = new HashMap<>(definitions.instances());
        defined.put(source, now);
        Stream.concat(before.keySet().stream(), now.keySet().stream())
                .distinct()
                .filter(key -> !Objects.equals(before.get(key), now.get(key)))
                .forEach(this::settle);
    }

    /**
     * Registers an instance through the agent's API. Repeating the same definition has no effect.
     *
     * @throws DefinitionException if the JSON entry is invalid
     */
    public Verdict register(InstanceKey key, String entry) {
        return register(DefinitionReader.ofEntry(Document.json(API_PLACE, entry), key), entry);
    }

    private synchronized Verdict register(Definition definition, String entry) {
        InstanceKey key = definition.key();
        if (ending) {
            return Verdict.ENDING;
        }
        if (isDefinedElsewhere(key)) {
            return Verdict.DEFINED_ELSEWHERE;
        }
        if (kept.size() >= DefinitionReader.MAX_INSTANCES && !kept.containsKey(key)) {
            return Verdict.FULL;
        }
        definedBy(Source.API).put(key, definition);
        apiEntries.put(key, entry);
        settle(key);
        return Verdict.ACCEPTED;
    }

    /** Drains and then deregisters an instance that was registered through the agent's API. */
    public synchronized Verdict deregister(InstanceKey key) {
        if (handedOver) {
            return Verdict.ENDING;
        }
        apiEntries.remove(key);
        if (definedBy(Source.API).remove(key) == null) {
            return isDefinedElsewhere(key) ? Verdict.DEFINED_ELSEWHERE : Verdict.UNKNOWN;
        }
        settle(key);
        return Verdict.ACCEPTED;
    }

    /** Starts or stops draining an instance, regardless of its source. */
    public synchronized Verdict drain(InstanceKey key, boolean drained) {
        if (handedOver) {
            return Verdict.ENDING;
        }
        KeptInstance instance = kept.get(key);
        if (instance == null || instance.isLeaving()) {
            return Verdict.UNKNOWN;
        }
        instance.drain(drained);
        return Verdict.ACCEPTED;
    }

    /** Records the result that a service reports for its own TTL check. */
    public synchronized Verdict report(InstanceKey key, Check report) {
        if (handedOver) {
            return Verdict.ENDING;
        }
        KeptInstance instance = kept.get(key);
        return instance != null && instance.report(report, clock.monotonicNanos()) ? Verdict.ACCEPTED : Verdict.UNKNOWN;
    }

    /** Returns the status of each instance of this agent, sorted by instance key. */
    public synchronized List<Standing> standings() {
        long nowNanos = clock.monotonicNanos();
        return kept.values().stream()
                .map(instance -> instance.standing(nowNanos))
                .toList();
    }

    /** Returns the current definition errors of all sources. */
    public synchronized List<String> mistakes() {
        return mistakes.values().stream().flatMap(Set::stream).sorted().toList();
    }

    /** Starts draining all instances for deregistration, and rejects new ones. */
    public synchronized void end() {
        ending = true;
        kept.values().forEach(instance -> instance.leave(clock.monotonicNanos()));
    }

    /** Restores the state saved by the previous agent process. Must be called before any source defines instances. */
    public synchronized void takeOver(List<SavedInstance> saved) {
        inheritedNanos = clock.monotonicNanos();
        for (SavedInstance instance : saved) {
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
    public synchronized List<SavedInstance> handOver() {
        ending = true;
        handedOver = true;
        List<SavedInstance> saved = new ArrayList<>();
        kept.forEach((key, instance) -> {
            if (instance.isLeaving()) {
                close(instance);
            } else {
                saved.add(instance.save(isDefinedElsewhere(key) ? null : apiEntries.get(key), clock.monotonicNanos()));
            }
        });
        kept.values().removeIf(KeptInstance::isLeaving);
        return saved;
    }

    /**
     * Renews all leases, so that the next agent process has a full TTL to start. The future completes when the renewals and all pending
     * deregistrations are done.
     */
    public synchronized CompletableFuture<Void> flush() {
        List<Long> leases = kept.values().stream()
                .flatMap(instance -> instance.leaseIds().stream())
                .toList();
        List<CompletableFuture<?>> calls = new ArrayList<>(deregistrations);
        for (int from = 0; from < leases.size(); from += DefinitionReader.MAX_INSTANCES) {
            calls.add(client.async()
                    .renew(leases.subList(from, Math.min(leases.size(), from + DefinitionReader.MAX_INSTANCES))));
        }
        return CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new));
    }

    /** Runs one reconciliation step for each instance. Returns false once all instances are removed after {@link #end}. */
    public synchronized boolean tick() {
        long nowNanos = clock.monotonicNanos();
        if (nowNanos - inheritedNanos > StateFile.MAX_AGE.toNanos()) {
            inherited.clear();
        }
        for (Iterator<KeptInstance> all = kept.values().iterator(); all.hasNext(); ) {
            KeptInstance instance = all.next();
            if (instance.hasDrained(drain, nowNanos) && (ending || !instance.awaitsRegistry())) {
                close(instance);
                all.remove();
            } else {
                instance.tick(nowNanos);
            }
        }
        return !ending || !kept.isEmpty();
    }

    private void close(KeptInstance instance) {
        CompletableFuture<Void> closed = instance.close();
        deregistrations.add(closed);
        var unused = closed.whenComplete((done, failure) -> deregistrations.remove(closed));
    }

    private void settle(InstanceKey key) {
        List<Definition> rivals = defined.values().stream()
                .flatMap(source -> Stream.ofNullable(source.get(key)))
                .toList();
        if (ending || rivals.isEmpty()) {
            Optional.ofNullable(kept.get(key)).ifPresent(instance -> instance.leave(clock.monotonicNanos()));
            return;
        }
        Definition first = rivals.get(0);
        rivals.stream()
                .skip(1)
                .forEach(
                        other -> log.accept(DefinitionReader.twice(first, other).getMessage()));
        kept.computeIfAbsent(key, absent -> new KeptInstance(first, client, checker, log))
                .define(first, inherited.remove(key), clock.monotonicNanos());
    }

    private boolean isDefinedElsewhere(InstanceKey key) {
        return definedBy(Source.FILE).containsKey(key)
                || definedBy(Source.DOCKER).containsKey(key);
    }

    private Map<InstanceKey, Definition> definedBy(Source source) {
        return defined.computeIfAbsent(source, absent -> new HashMap<>());
    }
}
