package io.serviceregistry.node.outcome;

import io.serviceregistry.node.api.error.CommandRejectedException;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.outcome.OperatorIntent.Scope;
import io.serviceregistry.node.outcome.OutcomeReport.Situation;
import io.serviceregistry.node.protocol.common.ApiErrors;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.AffectedService;
import io.serviceregistry.proto.v1.ClearWeightOverrideRequest;
import io.serviceregistry.proto.v1.DrainRequest;
import io.serviceregistry.proto.v1.DrainResponse;
import io.serviceregistry.proto.v1.GroupShare;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.ShiftTrafficRequest;
import io.serviceregistry.proto.v1.ShiftTrafficResponse;
import io.serviceregistry.proto.v1.TrafficServiceGrpc;
import io.serviceregistry.proto.v1.TrafficSplit;
import io.serviceregistry.proto.v1.UndrainRequest;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Previews and sets drains and shares through the gRPC API, and compares their effects with the previews and with the true state. */
final class SimOperator {
    private final InMemoryNode node;
    private final SimFleet fleet;
    private final List<String> services;
    private final SimCallers callers;
    private final OutcomeReport report;
    private OperatorIntent intent = OperatorIntent.NONE;

    SimOperator(InMemoryNode node, SimFleet fleet, List<String> services, SimCallers callers, OutcomeReport report) {
        this.node = node;
        this.fleet = fleet;
        this.services = services;
        this.callers = callers;
        this.report = report;
    }

    OperatorIntent intent() {
        return intent;
    }

    void drain(Scope scope, boolean ifAvailable) {
        report.log("drain " + scope + (ifAvailable ? " if available" : ""));
        var method = TrafficServiceGrpc.getDrainMethod();
        var request = DrainRequest.newBuilder().setGroup(scope.toGroup()).setIfAvailable(ifAvailable);
        Map<String, Observation> before = observe(scope);
        var preview = (DrainResponse) node.call(method, request.setDryRun(true));
        if (!execute(
                () -> node.call(method, request.setDryRun(false)),
                intent.withDrain(scope),
                ifAvailable,
                preview.getEmptiedServices() > 0)) {
            return;
        }
        Map<String, Observation> after = observe(scope);
        compare("selected instances", preview.getRegistered(), countRegistered(scope));
        preview.getServicesList()
                .forEach(each -> compare(each, before.get(each.getService()), after.get(each.getService())));
        preview.getTrafficSplitsList()
                .forEach(each -> compare(each, before.get(each.getService()), after.get(each.getService())));
        compare(
                "emptied services",
                preview.getEmptiedServices(),
                before.keySet().stream()
                        .filter(each -> before.get(each).isEmptiedIn(after.get(each)))
                        .count());
    }

    void setShare(Scope scope, int percent, boolean ifAvailable) {
        report.log("share of " + percent + " for " + scope + (ifAvailable ? " if available" : ""));
        var method = TrafficServiceGrpc.getShiftTrafficMethod();
        var request = ShiftTrafficRequest.newBuilder()
                .setService(scope.service())
                .setSelector(scope.selector())
                .setSharePercent(percent)
                .setIfAvailable(ifAvailable);
        Observation before = observe(scope.service());
        var preview = (ShiftTrafficResponse) node.call(method, request.setDryRun(true));
        boolean empties = preview.getService().getHealthyBefore() > 0
                && preview.getService().getHealthyAfter() == 0;
        if (!execute(
                () -> node.call(method, request.setDryRun(false)),
                intent.withShare(scope, percent),
                ifAvailable,
                empties)) {
            return;
        }
        Observation after = observe(scope.service());
        compare("selected instances", preview.getRegistered(), countRegistered(scope));
        compare(preview.getService(), before, after);
        compare(preview.getTrafficSplit(), before, after);
        compare("percent", preview.getResultingSharePercent(), percent(after, scope::contains));
    }

    void undrain(Scope scope) {
        report.log("undrain " + scope);
        node.call(
                TrafficServiceGrpc.getUndrainMethod(),
                UndrainRequest.newBuilder().setGroup(scope.toGroup()));
        intent = intent.withoutDrain(scope);
    }

    void clearShare(Scope scope) {
        report.log("clear the share of " + scope);
        node.call(
                AdminServiceGrpc.getClearWeightOverrideMethod(),
                ClearWeightOverrideRequest.newBuilder()
                        .setService(scope.service())
                        .setSelector(scope.selector()));
        intent = intent.withShare(scope, null);
    }

    /** Lets the leader correct the shares. Registry time stands still, so nothing else changes. */
    void awaitCorrection() {
        node.clock.advance(Duration.ofSeconds(1));
        fleet.leader.runTasks();
    }

    /** A service as its callers see it. */
    private record Observation(long offered, long unexpired, Map<String, Integer> weights) {
        boolean isEmptiedIn(Observation after) {
            return (offered > 0 && after.offered == 0) || (unexpired > 0 && after.unexpired == 0);
        }
    }

    /** Runs a command, and returns true if it was accepted. */
    private boolean execute(Runnable command, OperatorIntent next, boolean ifAvailable, boolean previewEmpties) {
        boolean accepted = isAccepted(command);
        report.check(
                OutcomeProperty.PREVIEW_EQUALS_THE_EFFECT,
                accepted != (ifAvailable && previewEmpties),
                () -> "the guard and the preview disagree");
        if (ifAvailable && fleet.isSettled()) {
            checkGuard(next, accepted);
        }
        if (accepted) {
            intent = next;
            awaitCorrection();
        }
        return accepted;
    }

    private void checkGuard(OperatorIntent next, boolean accepted) {
        List<String> unusable = services.stream()
                .filter(each -> next.usable(fleet, each).isEmpty())
                .toList();
        report.check(
                OutcomeProperty.GUARD_ACCEPTS_A_HARMLESS_COMMAND,
                accepted || !unusable.isEmpty(),
                () -> "every service would have kept a live instance");
        for (String service : unusable) {
            if (!intent.usable(fleet, service).isEmpty()) {
                report.check(
                        OutcomeProperty.GUARD_KEEPS_THE_LAST_LIVE_INSTANCE,
                        !accepted,
                        () -> service + " has no live instance left");
                report.note(
                        Situation.GUARD_REJECTS_BESIDE_EXPIRED_INSTANCES,
                        callers.held(service).stream().map(fleet.started::get).anyMatch(next::allows));
            }
        }
    }

    private boolean isAccepted(Runnable command) {
        try {
            command.run();
            return true;
        } catch (CompletionException e) {
            if (ApiErrors.cause(e) instanceof CommandRejectedException rejected
                    && rejected.reason() == RejectionReason.LAST_HEALTHY_INSTANCE) {
                report.log("rejected");
                return false;
            }
            throw e;
        }
    }

    private Stream<String> servicesOf(Scope scope) {
        return scope.service().isEmpty() ? services.stream() : Stream.of(scope.service());
    }

    private Map<String, Observation> observe(Scope scope) {
        return servicesOf(scope).collect(Collectors.toMap(service -> service, this::observe));
    }

    private Observation observe(String service) {
        List<Instance> offered = callers.offered(service);
        return new Observation(
                offered.size(), offered.stream().filter(each -> !each.getHeld()).count(), callers.weights(service));
    }

    private long countRegistered(Scope scope) {
        return servicesOf(scope)
                .flatMap(each -> callers.registered(each, "").stream())
                .map(fleet.started::get)
                .filter(scope::contains)
                .count();
    }

    private double percent(Observation service, Predicate<SimProcess> group) {
        return SimCallers.percent(service.weights(), address -> group.test(fleet.started.get(address)));
    }

    private void compare(AffectedService preview, Observation before, Observation after) {
        boolean hasLive = before.unexpired() > 0;
        compare(
                "healthy instances before",
                preview.getHealthyBefore(),
                hasLive ? before.unexpired() : before.offered());
        compare("healthy instances after", preview.getHealthyAfter(), hasLive ? after.unexpired() : after.offered());
    }

    private void compare(TrafficSplit preview, Observation before, Observation after) {
        Set<String> grouped = new HashSet<>();
        for (GroupShare group : preview.getGroupsList()) {
            Set<String> members = new HashSet<>(callers.registered(preview.getService(), group.getSelector()));
            if (group.getSelector().isEmpty()) {
                members.removeAll(grouped); // the last group has the remaining instances
            }
            grouped.addAll(members);
            String name = "the share of '" + group.getSelector() + "' in " + preview.getService();
            compare(
                    name + " before",
                    group.getBeforePercent(),
                    SimCallers.percent(before.weights(), members::contains));
            compare(name + " after", group.getAfterPercent(), SimCallers.percent(after.weights(), members::contains));
            report.note(
                    Situation.PREVIEW_MOVES_CALLS_BETWEEN_GROUPS, group.getAfterPercent() > group.getBeforePercent());
        }
    }

    private void compare(String quantity, double previewed, double actual) {
        report.check(
                OutcomeProperty.PREVIEW_EQUALS_THE_EFFECT,
                Math.abs(previewed - actual) < 0.01,
                () -> quantity + ": previewed " + previewed + ", but was " + actual);
    }
}
