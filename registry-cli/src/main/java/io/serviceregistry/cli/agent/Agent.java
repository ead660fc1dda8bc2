package io.serviceregistry.cli.agent;

import io.serviceregistry.cli.agent.check.Checker;
import io.serviceregistry.cli.agent.definition.Definition;
import io.serviceregistry.cli.agent.definition.DefinitionReader;
import io.serviceregistry.cli.agent.definition.Definitions;
import io.serviceregistry.cli.time.Clock;
import io.serviceregistry.client.Check;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.RegistryClient;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The instances that an agent keeps. Sources say what they want at any time, and {@link #tick} tells the registry.
 *
 * <p>Thread-safe. No method waits for the registry or for a check.
 */
public final class Agent {
    private final RegistryClient client;
    private final Checker checker;
    private final Clock clock;
    private final Duration drain;
    private final Consumer<String> log;
    private final Map<Source, Map<InstanceKey, Definition>> defined = new EnumMap<>(Source.class);
    private final Map<Source, Set<String>> mistakes = new EnumMap<>(Source.class);
    private final Map<InstanceKey, KeptInstance> kept = new TreeMap<>();
    private boolean ending;

    /** What became of a change through the API. */
    public enum Verdict {
        ACCEPTED,
        UNKNOWN,
        /** A file or a container defines the instance. */
        DEFINED_ELSEWHERE,
        FULL,
        ENDING
    }

    /** An instance that leaves is DRAINING for the time of {@code drain} first. */
    public Agent(RegistryClient client, Checker checker, Clock clock, Duration drain, Consumer<String> log) {
        this.client = client;
        this.checker = checker;
        this.clock = clock;
        this.drain = drain;
        this.log = log;
    }

    /** Replaces all that a source has said. A mistake is logged once, for as long as it lasts. */
    public synchronized void define(Source source, Definitions definitions) {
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

    /** For the API. The same definition again changes nothing. */
    public synchronized Verdict register(Definition definition) {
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
        settle(key);
        return Verdict.ACCEPTED;
    }

    /** For the API. */
    public synchronized Verdict deregister(InstanceKey key) {
        if (definedBy(Source.API).remove(key) == null) {
            return isDefinedElsewhere(key) ? Verdict.DEFINED_ELSEWHERE : Verdict.UNKNOWN;
        }
        settle(key);
        return Verdict.ACCEPTED;
    }

    /** Begins or ends the draining of an instance of any source. */
    public synchronized Verdict drain(InstanceKey key, boolean drained) {
        KeptInstance instance = kept.get(key);
        if (instance == null || instance.isLeaving()) {
            return Verdict.UNKNOWN;
        }
        instance.drain(drained);
        return Verdict.ACCEPTED;
    }

    /** Takes the result of a check that the service reports itself. */
    public synchronized Verdict report(InstanceKey key, Check report) {
        KeptInstance instance = kept.get(key);
        return instance != null && instance.report(report, clock.monotonicNanos()) ? Verdict.ACCEPTED : Verdict.UNKNOWN;
    }

    /** In the order of their keys. */
    public synchronized List<Standing> standings() {
        long nowNanos = clock.monotonicNanos();
        return kept.values().stream()
                .map(instance -> instance.standing(nowNanos))
                .toList();
    }

    /** What is wrong with the sources now. */
    public synchronized List<String> mistakes() {
        return mistakes.values().stream().flatMap(Set::stream).sorted().toList();
    }

    /** Lets all instances leave, and takes no more. */
    public synchronized void end() {
        ending = true;
        kept.values().forEach(instance -> instance.leave(clock.monotonicNanos()));
    }

    /** Does what is due; false once the last instance has left after {@link #end}. */
    public synchronized boolean tick() {
        long nowNanos = clock.monotonicNanos();
        for (Iterator<KeptInstance> all = kept.values().iterator(); all.hasNext(); ) {
            KeptInstance instance = all.next();
            if (instance.hasDrained(drain, nowNanos) && (ending || !instance.awaitsRegistry())) {
                instance.close();
                all.remove();
            } else {
                instance.tick(nowNanos);
            }
        }
        return !ending || !kept.isEmpty();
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
                .define(first, clock.monotonicNanos());
    }

    private boolean isDefinedElsewhere(InstanceKey key) {
        return definedBy(Source.FILE).containsKey(key)
                || definedBy(Source.DOCKER).containsKey(key);
    }

    private Map<InstanceKey, Definition> definedBy(Source source) {
        return defined.computeIfAbsent(source, absent -> new HashMap<>());
    }
}
