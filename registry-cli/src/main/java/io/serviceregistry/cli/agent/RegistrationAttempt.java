package io.serviceregistry.cli.agent;

import io.serviceregistry.cli.agent.check.InstanceHealthChecks;
import io.serviceregistry.client.Check;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.Registration;
import io.serviceregistry.client.RegistrationOptions;
import io.serviceregistry.client.RegistrationState;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ReportedStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** One registration made by a {@link InstanceRegistrar}, with the instance spec that was last sent to the registry. */
final class RegistrationAttempt {
    /**
     * Minimum interval between updates that change only the output of a health check. Otherwise an output that contains a time or a count
     * would cause a write, and wake all watchers, at every probe.
     */
    private static final long OUTPUT_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    final Registration registration;
    final long startNanos;
    private final OverwrittenHealthDetector overwrites;
    private InstanceSpec lastSent;
    /** The update in flight. Only one is sent at a time, because the client retains each until it completes and an outage may be long. */
    private CompletableFuture<?> update = CompletableFuture.completedFuture(null);

    private long lastSentNanos;

    RegistrationAttempt(RegistryClient client, InstanceSpec spec, RegistrationOptions options, long nowNanos) {
        this.registration = client.keepRegistered(spec, options);
        this.overwrites = new OverwrittenHealthDetector(client, spec, nowNanos);
        this.startNanos = nowNanos;
        this.lastSent = registration.spec();
        this.lastSentNanos = nowNanos;
    }

    /** Sends the checks, status, metadata and weight of the instance, as far as they have changed here or were overwritten there. */
    void sendUpdate(InstanceSpec desired, long nowNanos) {
        if (!update.isDone() || registration.state().isFinal()) {
            return;
        }
        if (registration.state() instanceof RegistrationState.Registered) {
            overwrites.poll(lastSent, nowNanos);
        }
        boolean repeatChecks = overwrites.takeChecks();
        boolean repeatStatus = overwrites.takeStatus();
        boolean due = !desired.equals(lastSent)
                && (nowNanos - lastSentNanos >= OUTPUT_INTERVAL_NANOS
                        || !withoutOutputs(desired).equals(withoutOutputs(lastSent)));
        if (!due && !repeatChecks && !repeatStatus) {
            return;
        }
        List<CompletableFuture<Void>> calls = new ArrayList<>();
        if (repeatChecks || !desired.checks().equals(lastSent.checks())) {
            calls.add(registration.updateChecks(desired.checks()));
        }
        if (repeatStatus || desired.status() != lastSent.status()) {
            calls.add(registration.updateStatus(desired.status()));
        }
        if (!desired.metadata().equals(lastSent.metadata())) {
            calls.add(registration.updateMetadata(desired.metadata()));
        }
        if (desired.weight() != lastSent.weight()) {
            calls.add(registration.updateWeight(desired.weight()));
        }
        update = CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new));
        lastSent = desired;
        lastSentNanos = nowNanos;
    }

    /** Returns true if the update that sets the status DRAINING has completed. */
    boolean isDraining() {
        return lastSent.status() == ReportedStatus.DRAINING && update.isDone();
    }

    /** Returns true if the specs differ only in the fields that {@link #sendUpdate} can change. */
    boolean canUpdateTo(InstanceSpec desired) {
        return registration
                .spec()
                .withChecks(desired.checks())
                .withStatus(desired.status())
                .withMetadata(desired.metadata())
                .withWeight(desired.weight())
                .equals(desired);
    }

    /** Deregisters the instance by lease id, so that a newer registration of the same instance is not affected. */
    CompletableFuture<Void> close() {
        return registration.closeAsync();
    }

    /** Removes the check outputs for comparison. Keeps the "no result" output, so that a first result always counts as a change. */
    private static InstanceSpec withoutOutputs(InstanceSpec spec) {
        return spec.withChecks(spec.checks().stream()
                .map(check -> check.output().equals(InstanceHealthChecks.NO_RESULT)
                        ? check
                        : new Check(check.name(), check.status()))
                .toList());
    }
}
