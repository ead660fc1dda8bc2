package io.serviceregistry.cli.chaos;

import io.serviceregistry.cli.chaos.application.ApplicationContainers;
import io.serviceregistry.cli.chaos.application.ApplicationObserver;
import io.serviceregistry.cli.chaos.application.InjectedFault;
import io.serviceregistry.cli.chaos.application.OutageEvent;
import io.serviceregistry.cli.compose.ComposeContainer;
import io.serviceregistry.cli.compose.ComposeNode;
import io.serviceregistry.cli.compose.ContainerFault;
import io.serviceregistry.cli.compose.ContainerFaultInjector;
import io.serviceregistry.client.LeasePolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Chooses and injects the faults that hit the application, or several nodes at once. Not thread-safe. */
final class GroupFaults {
    /** How much longer than a lease a fault lasts. */
    private static final Duration MARGIN = Duration.ofSeconds(5);

    /** Keeps a lease of hours from stalling the run. */
    private static final Duration MAX_DEFAULT_DURATION = Duration.ofMinutes(5);

    private final List<ComposeNode> nodes;
    private final ContainerFaultInjector faults;
    private final ActiveFault active;
    private final ApplicationObserver application;
    private final SplittableRandom random;

    /** A fault with its targets. */
    record Choice(
            ContainerFault kind,
            OutageEvent meanwhile,
            List<ComposeNode> nodes,
            ApplicationContainers.Group group,
            Duration duration) {
        String target() {
            return nodes.isEmpty()
                    ? group.name()
                    : nodes.stream().map(ComposeNode::id).collect(Collectors.joining(", "));
        }

        InjectedFault describe(int number) {
            String event = switch (meanwhile) {
                case NOTHING -> "";
                case START -> " while " + group.name() + " starts";
                case KILL -> " while " + group.name() + " dies";
            };
            String what = kind == ContainerFault.QUORUM ? "quorum lost without " : kind + " of ";
            return new InjectedFault(number, kind, meanwhile, what + target() + event, group.containers());
        }
    }

    GroupFaults(
            List<ComposeNode> nodes,
            ContainerFaultInjector faults,
            ActiveFault active,
            ApplicationObserver application,
            SplittableRandom random) {
        this.nodes = nodes;
        this.faults = faults;
        this.active = active;
        this.application = application;
        this.random = random;
    }

    /** Returns the reason why a fault would affect more than the named containers, or empty if it would not. */
    Optional<String> unsupportedReason(ContainerFault kind) {
        return application.containers().named().stream()
                .filter(container -> kind == ContainerFault.APP_ISOLATE
                        && container.addresses().isEmpty())
                .findFirst()
                .map(container -> container.name() + " has no network of its own");
    }

    Choice choose(FaultSchedule.Entry entry, @Nullable Duration duration) {
        ContainerFault kind = entry.kind();
        ApplicationContainers.Group group = entry.group();
        List<ComposeNode> killed = new ArrayList<>(kind.stopsRegistry() ? nodes : List.of());
        for (int spared = 0; kind == ContainerFault.QUORUM && spared < nodes.size() / 2; spared++) {
            killed.remove(random.nextInt(killed.size()));
        }
        List<LeasePolicy> leases =
                application.containers().leasesOf(kind.stopsRegistry() ? List.of() : group.containers());
        // A slow probe needs longer to show whether callers still use an instance that has left discovery.
        Duration extension = kind.hitsApplication()
                ? Collections.max(List.of(
                        Duration.ZERO, application.timeToCallEachReplica().minus(MARGIN.dividedBy(2))))
                : Duration.ZERO;
        return new Choice(
                kind,
                entry.meanwhile(),
                killed,
                group,
                duration != null ? duration : defaultDuration(kind, leases).plus(extension));
    }

    /** Injects a fault and waits for its duration. The caller reverts it. */
    void inject(Choice choice) throws InterruptedException {
        List<String> containers =
                choice.group().containers().stream().map(ComposeContainer::id).toList();
        if (choice.kind().hitsApplication()) {
            active.inject(() -> faults.inject(choice.kind(), containers));
            application.observeFor(choice.duration());
            return;
        }
        if (choice.meanwhile() == OutageEvent.START) {
            active.inject(() -> faults.inject(ContainerFault.APP_STOP, containers));
        }
        active.inject(() -> faults.inject(
                choice.kind(),
                choice.nodes().stream().map(ComposeNode::container).toList()));
        Duration untilEvent = choice.duration().dividedBy(4);
        application.observeFor(untilEvent);
        if (choice.meanwhile() == OutageEvent.START) {
            application.outageEventStarts();
            active.inject(() -> faults.start(containers));
        } else if (choice.meanwhile() == OutageEvent.KILL) {
            application.outageEventStarts();
            active.inject(() -> faults.inject(ContainerFault.APP_KILL, containers));
        }
        application.observeFor(choice.duration().minus(untilEvent));
        if (choice.meanwhile() == OutageEvent.START) {
            application.checkStarted();
        }
    }

    /** Outlasts the leases. An isolation also outlasts their removal delay, because only then must an instance register again. */
    static Duration defaultDuration(ContainerFault kind, List<LeasePolicy> leases) {
        if (kind == ContainerFault.APP_STOP) {
            return MARGIN;
        }
        Duration longest = leases.stream()
                .filter(lease -> lease.ttl() != null)
                .map(lease -> Objects.requireNonNull(lease.ttl())
                        .plus(
                                kind == ContainerFault.APP_ISOLATE
                                        ? Objects.requireNonNullElse(lease.removeAfter(), Duration.ZERO)
                                        : Duration.ZERO))
                .max(Comparator.naturalOrder())
                .orElse(Objects.requireNonNull(LeasePolicy.DEFAULT.ttl()));
        return Collections.min(List.of(longest.plus(MARGIN), MAX_DEFAULT_DURATION));
    }
}
