package io.serviceregistry.cli.agent;

import io.serviceregistry.cli.agent.check.AgentCheckRunner;
import io.serviceregistry.cli.agent.check.InstanceHealthChecks;
import io.serviceregistry.cli.definition.InstanceDefinition;
import io.serviceregistry.client.Check;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ReportedStatus;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One instance managed by the agent, from its definition until it has drained. Not thread-safe. Never blocks. */
final class AgentManagedInstance {
    /** Maximum time to wait for the registry to confirm the status DRAINING. After it, the drain period starts anyway. */
    private static final long CONFIRM_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final RegistryClient client;
    private final InstanceHealthChecks checks;
    private final Consumer<String> log;
    private InstanceDefinition definition;
    private InstanceSpec desired;
    /** The results from which {@link #desired} was computed, or null after a new definition. */
    private @Nullable List<Check> desiredResults;

    private @Nullable InstanceRegistrar registrar;
    private String registration = "registering";
    private List<Check> logged = List.of();
    private boolean drained;
    private boolean removing;
    private long drainStartNanos;

    AgentManagedInstance(
            InstanceDefinition definition, RegistryClient client, AgentCheckRunner checker, Consumer<String> log) {
        this.definition = definition;
        this.desired = definition.spec();
        this.client = client;
        this.checks = new InstanceHealthChecks(checker);
        this.log = log;
    }

    /** Applies a definition and starts its checks, from the previous agent's saved state if there is one. Cancels a pending removal. */
    void define(InstanceDefinition next, @Nullable SavedAgentInstance saved, long nowNanos) {
        definition = next;
        desiredResults = null;
        removing = false;
        drained |= saved != null && saved.drained();
        checks.define(
                next,
                saved != null && saved.uris().equals(SavedAgentInstance.urisOf(next)) ? saved.results() : List.of(),
                nowNanos);
    }

    SavedAgentInstance save(@Nullable String apiEntry, long nowNanos) {
        return new SavedAgentInstance(
                definition.key(), apiEntry, drained, SavedAgentInstance.urisOf(definition), checks.results(nowNanos));
    }

    List<Long> leaseIds() {
        return registrar == null ? List.of() : registrar.leaseIds();
    }

    void drain(boolean drained) {
        this.drained = drained;
    }

    boolean report(Check report, long nowNanos) {
        return checks.report(report, nowNanos);
    }

    void startRemoval(long nowNanos) {
        if (!removing) {
            removing = true;
            drained = false; // a later redefinition starts undrained
            drainStartNanos = nowNanos + CONFIRM_TIMEOUT_NANOS;
            logEvent("draining");
        }
    }

    boolean isRemoving() {
        return removing;
    }

    ManagedInstanceStatus describe(long nowNanos) {
        List<Check> results = checks.results(nowNanos);
        return new ManagedInstanceStatus(desired(results).withChecks(results), definition.location(), registration);
    }

    /** Sends any changes of the instance to the registry and logs them. */
    void tick(long nowNanos) {
        if (removing ? registrar == null : (!drained && checks.awaitsFirstResult(nowNanos))) {
            return;
        }
        List<Check> results = checks.results(nowNanos);
        InstanceSpec spec = desired(results);
        logChanges(results);
        if (registrar == null) {
            registrar = new InstanceRegistrar(client, spec, nowNanos);
        }
        registrar.reconcile(spec, nowNanos);
        if (removing && registrar.isDraining() && nowNanos - drainStartNanos < 0) {
            drainStartNanos = nowNanos;
        }
        if (!registration.equals(registrar.statusText())) {
            registration = registrar.statusText();
            logEvent(registration);
        }
    }

    boolean hasDrained(Duration drain, long nowNanos) {
        return removing && (registrar == null || drain.isZero() || nowNanos - drainStartNanos >= drain.toNanos());
    }

    boolean awaitsRegistry() {
        return registrar != null && registrar.awaitsRegistry();
    }

    long incarnation() {
        return definition.incarnation();
    }

    /** Deregisters the instance, as crashed if there is a reason. */
    CompletableFuture<Void> close(@Nullable String crash) {
        checks.stop();
        if (registrar == null) {
            return CompletableFuture.completedFuture(null);
        }
        if (crash != null) {
            logEvent("crashed: " + crash + "; deregistering");
            return registrar.closeAsCrashed(crash).thenAccept(recorded -> {
                if (!recorded) {
                    logEvent("the registry has not recorded the crash");
                }
            });
        }
        logEvent("deregistering");
        return registrar.close();
    }

    /** Returns the desired spec with the latest check results. Reuses the same object while nothing changes, so most ticks are cheap. */
    private InstanceSpec desired(List<Check> results) {
        ReportedStatus status = drained || removing ? ReportedStatus.DRAINING : ReportedStatus.UP;
        if (desired.status() != status || !results.equals(desiredResults)) {
            desired = definition.specWith(results).withStatus(status);
            desiredResults = results;
        }
        return desired;
    }

    private void logChanges(List<Check> results) {
        if (results.equals(logged)) {
            return;
        }
        for (Check check : results) {
            if (logged.stream()
                    .noneMatch(last -> last.name().equals(check.name()) && last.status() == check.status())) {
                logEvent("check " + check.name() + " is " + check.status() + ": " + check.output());
            }
        }
        logged = results;
    }

    private void logEvent(String what) {
        log.accept(definition.key() + ": " + what);
    }
}
