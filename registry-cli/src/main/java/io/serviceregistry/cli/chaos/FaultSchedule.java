package io.serviceregistry.cli.chaos;

import io.serviceregistry.cli.chaos.application.ApplicationContainers;
import io.serviceregistry.cli.chaos.application.FaultScope;
import io.serviceregistry.cli.chaos.application.OutageEvent;
import io.serviceregistry.cli.compose.ComposeContainer;
import io.serviceregistry.cli.compose.ContainerFault;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Decides which faults a run injects, and which containers of the application they hit. The seed determines their order, but not whether a
 * service or a container is tested.
 */
final class FaultSchedule {
    private static final ApplicationContainers.Group NO_CONTAINERS = new ApplicationContainers.Group("", List.of());

    /** The kinds for the containers that no other fault hits, with the shortest first. */
    private static final List<ContainerFault> COVERING_KINDS = List.of(
            ContainerFault.APP_STOP, ContainerFault.APP_KILL, ContainerFault.APP_PAUSE, ContainerFault.APP_ISOLATE);

    /** The kinds that end an instance without warning. A pause comes first, because it also exposes a missing timeout. */
    private static final List<ContainerFault> CRASHES = List.of(ContainerFault.APP_PAUSE, ContainerFault.APP_KILL);

    /** One fault. The nodes that it hits are chosen later, because the leader changes. */
    record Entry(ContainerFault kind, OutageEvent meanwhile, ApplicationContainers.Group group) {}

    private final List<ContainerFault> kinds;
    private final List<FaultScope> scopes;
    private final List<OutageEvent> events;
    private final Function<FaultScope, List<ApplicationContainers.Group>> groups;
    private final SplittableRandom random;
    private final List<Entry> entries = new ArrayList<>();
    private final Map<ComposeContainer, Integer> interruptions = new HashMap<>();

    /** Counted separately, because an isolated container still serves its callers, and so tests no failover. */
    private final Map<ComposeContainer, Integer> isolations = new HashMap<>();

    FaultSchedule(
            List<ContainerFault> kinds,
            List<FaultScope> scopes,
            List<OutageEvent> events,
            Function<FaultScope, List<ApplicationContainers.Group>> groups,
            SplittableRandom random) {
        this.kinds = kinds;
        this.scopes = scopes;
        this.events = events;
        this.groups = groups;
        this.random = random;
    }

    /** Schedules this many faults. Every kind and every container is used once before any is repeated. */
    List<Entry> draw(int faults) {
        ShuffledDeck<ContainerFault> kindDeck = new ShuffledDeck<>(kinds, random);
        ShuffledDeck<FaultScope> scopeDeck = new ShuffledDeck<>(scopes, random);
        ShuffledDeck<OutageEvent> eventDeck = new ShuffledDeck<>(events, random);
        for (int i = 0; i < faults; i++) {
            ContainerFault kind = kindDeck.draw();
            OutageEvent meanwhile = kind.stopsRegistry() ? eventDeck.draw() : OutageEvent.NOTHING;
            boolean hitsContainers = kind.hitsApplication() || meanwhile != OutageEvent.NOTHING;
            addLeastHit(kind, meanwhile, hitsContainers ? groups.apply(scopeDeck.draw()) : List.of(NO_CONTAINERS));
        }
        return List.copyOf(entries);
    }

    /**
     * Schedules each kind, and then further faults until each application kind has hit each service, and some fault each container.
     *
     * @param services the containers of each service
     */
    List<Entry> cover(Collection<List<ComposeContainer>> services) {
        draw(kinds.size() * rounds());
        List<ContainerFault> covering =
                COVERING_KINDS.stream().filter(kinds::contains).toList();
        if (covering.isEmpty()) {
            return List.copyOf(entries);
        }
        List<ApplicationContainers.Group> targets = smallestGroups();
        for (List<ComposeContainer> service : services) {
            Predicate<ApplicationContainers.Group> ofService =
                    group -> !Collections.disjoint(group.containers(), service);
            for (ContainerFault kind : covering) {
                if (entries.stream().noneMatch(entry -> entry.kind() == kind && ofService.test(entry.group()))) {
                    addLeastHit(
                            kind,
                            OutageEvent.NOTHING,
                            targets.stream().filter(ofService).toList());
                }
            }
        }
        for (ApplicationContainers.Group target : targets) {
            if (fewestHits(covering.get(0), target) == 0) {
                addLeastHit(covering.get(0), OutageEvent.NOTHING, List.of(target));
            }
        }
        return List.copyOf(entries);
    }

    /**
     * Schedules a crash that no call has noticed for another container of the same service, because a caller may send all calls to one
     * replica. Returns empty if the fault is of another kind, or if that kind hits all of those containers already.
     *
     * @param services the containers of each service
     */
    Optional<Entry> findRepetition(Entry unnoticed, Collection<List<ComposeContainer>> services) {
        if (!CRASHES.stream().filter(kinds::contains).findFirst().equals(Optional.of(unnoticed.kind()))) {
            return Optional.empty();
        }
        List<ComposeContainer> spared = services.stream()
                .filter(service ->
                        !Collections.disjoint(service, unnoticed.group().containers()))
                .flatMap(List::stream)
                .filter(container -> entries.stream()
                        .noneMatch(entry -> entry.kind() == unnoticed.kind()
                                && entry.group().containers().contains(container)))
                .toList();
        Optional<Entry> repetition = smallestGroups().stream()
                .filter(group -> !Collections.disjoint(group.containers(), spared))
                .findFirst()
                .map(group -> new Entry(unnoticed.kind(), OutageEvent.NOTHING, group));
        repetition.ifPresent(entries::add);
        return repetition;
    }

    private List<ApplicationContainers.Group> smallestGroups() {
        return groups.apply(scopes.contains(FaultScope.REPLICA) ? FaultScope.REPLICA : FaultScope.ZONE);
    }

    /** Returns how often each kind must occur for every requested scope and outage event to be used. */
    private int rounds() {
        double outages =
                Math.max(1, kinds.stream().filter(ContainerFault::stopsRegistry).count());
        double hits = Math.max(
                1, kinds.stream().filter(ContainerFault::hitsApplication).count());
        return (int) Math.ceil(Math.max(events.size() / outages, scopes.size() / hits));
    }

    /** Adds a fault for one of the candidates that have been hit least often. Does nothing if there are no candidates. */
    private void addLeastHit(ContainerFault kind, OutageEvent meanwhile, List<ApplicationContainers.Group> candidates) {
        candidates.stream().mapToInt(group -> fewestHits(kind, group)).min().ifPresent(fewest -> {
            List<ApplicationContainers.Group> least = candidates.stream()
                    .filter(group -> fewestHits(kind, group) == fewest)
                    .toList();
            ApplicationContainers.Group chosen = least.get(random.nextInt(least.size()));
            chosen.containers().forEach(container -> hitsBy(kind).merge(container, 1, Integer::sum));
            entries.add(new Entry(kind, meanwhile, chosen));
        });
    }

    private int fewestHits(ContainerFault kind, ApplicationContainers.Group group) {
        return group.containers().stream()
                .mapToInt(container -> hitsBy(kind).getOrDefault(container, 0))
                .min()
                .orElse(0);
    }

    private Map<ComposeContainer, Integer> hitsBy(ContainerFault kind) {
        return kind == ContainerFault.APP_ISOLATE ? isolations : interruptions;
    }
}
