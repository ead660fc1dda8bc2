package io.serviceregistry.cli.agent;

import io.serviceregistry.cli.agent.check.Checker;
import io.serviceregistry.cli.agent.check.InstanceChecks;
import io.serviceregistry.cli.agent.definition.Definition;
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
final class KeptInstance {
    /** Maximum time to wait for the registry to confirm the status DRAINING. After it, the drain period starts anyway. */
    private static final long CONFIRM_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final RegistryClient client;
    private final InstanceChecks checks;
    private final Consumer<String> log;
    private Definition definition;
    private InstanceSpec wanted;
    private @Nullable Claim claim;
    private String registration = "registering";
    private List<Check> logged = List.of();
    private boolean drained;
    private boolean leaving;
    private long drainsFromNanos;

    KeptInstance(Definition definition, RegistryClient client, Checker checker, Consumer<String> log) {
        this.definition = definition;
        this.wanted = definition.spec();
        this.client = client;
        this.checks = new InstanceChecks(checker);
        this.log = log;
    }

    /** Applies a definition and starts its checks, from the previous agent's saved state if there is one. Cancels a pending removal. */
    void define(Definition next, @Nullable SavedInstance saved, long nowNanos) {
        definition = next;
        wanted = next.spec();
        leaving = false;
        drained |= saved != null && saved.drained();
        checks.define(
                next,
                saved != null && saved.uris().equals(SavedInstance.urisOf(next)) ? saved.results() : List.of(),
                nowNanos);
    }

    SavedInstance save(@Nullable String apiEntry, long nowNanos) {
        return new SavedInstance(
                definition.key(), apiEntry, drained, SavedInstance.urisOf(definition), checks.results(nowNanos));
    }

    List<Long> leaseIds() {
        return claim == null ? List.of() : claim.leaseIds();
    }

    void drain(boolean drained) {
        this.drained = drained;
    }

    boolean report(Check report, long nowNanos) {
        return checks.report(report, nowNanos);
    }

    void leave(long nowNanos) {
        if (!leaving) {
            leaving = true;
            drained = false; // a later redefinition starts undrained
            drainsFromNanos = nowNanos + CONFIRM_NANOS;
            say("draining");
        }
    }

    boolean isLeaving() {
        return leaving;
    }

    Standing standing(long nowNanos) {
        return new Standing(wanted(nowNanos), definition.place(), registration);
    }

    /** Sends any changes of the instance to the registry and logs them. */
    void tick(long nowNanos) {
        if (leaving ? claim == null : (!drained && checks.awaitsFirstResult(nowNanos))) {
            return;
        }
        InstanceSpec spec = wanted(nowNanos);
        logChanges(spec.checks());
        if (claim == null) {
            claim = new Claim(client, spec, nowNanos);
        }
        claim.pursue(spec, nowNanos);
        if (leaving && claim.isDraining() && nowNanos - drainsFromNanos < 0) {
            drainsFromNanos = nowNanos;
        }
        if (!registration.equals(claim.words())) {
            registration = claim.words();
            say(registration);
        }
    }

    boolean hasDrained(Duration drain, long nowNanos) {
        return leaving && (claim == null || drain.isZero() || nowNanos - drainsFromNanos >= drain.toNanos());
    }

    boolean awaitsRegistry() {
        return claim != null && claim.awaitsRegistry();
    }

    CompletableFuture<Void> close() {
        checks.stop();
        if (claim == null) {
            return CompletableFuture.completedFuture(null);
        }
        say("deregistering");
        return claim.close();
    }

    /** Returns the desired spec with the latest check results. Reuses the same object while nothing changes, so most ticks are cheap. */
    private InstanceSpec wanted(long nowNanos) {
        List<Check> results = checks.results(nowNanos);
        ReportedStatus status = drained || leaving ? ReportedStatus.DRAINING : ReportedStatus.UP;
        if (wanted.status() != status || !wanted.checks().equals(results)) {
            wanted = wanted.withStatus(status).withChecks(results);
        }
        return wanted;
    }

    private void logChanges(List<Check> results) {
        if (results.equals(logged)) {
            return;
        }
        for (Check check : results) {
            if (logged.stream()
                    .noneMatch(last -> last.name().equals(check.name()) && last.status() == check.status())) {
                say("check " + check.name() + " is " + check.status() + ": " + check.output());
            }
        }
        logged = results;
    }

    private void say(String what) {
        log.accept(definition.key() + ": " + what);
    }
}
