package io.serviceregistry.cli.agent;

import io.serviceregistry.cli.agent.check.InstanceChecks;
import io.serviceregistry.client.Check;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.Registration;
import io.serviceregistry.client.ReportedStatus;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** One registration of a {@link Claim}, and what it has been told. */
final class Attempt {
    /** An output with a time or a count in it must not cost a write, and wake all watchers, at each probe. */
    private static final long OUTPUT_NANOS = TimeUnit.MINUTES.toNanos(1);

    final Registration registration;
    final long beganNanos;
    private InstanceSpec told;
    /** One at a time: the client remembers each until it is answered, and an outage may be long. */
    private CompletableFuture<?> update = CompletableFuture.completedFuture(null);

    private long toldNanos;

    Attempt(Registration registration, long nowNanos) {
        this.registration = registration;
        this.beganNanos = nowNanos;
        this.told = registration.spec();
        this.toldNanos = nowNanos;
    }

    /** Tells what an update can change; the client sends only what differs. */
    void tell(InstanceSpec wanted, long nowNanos) {
        if (wanted.equals(told) || !update.isDone() || registration.state().isFinal()) {
            return;
        }
        if (nowNanos - toldNanos >= OUTPUT_NANOS || !withoutOutputs(wanted).equals(withoutOutputs(told))) {
            update = CompletableFuture.allOf(
                    registration.updateChecks(wanted.checks()),
                    registration.updateStatus(wanted.status()),
                    registration.updateMetadata(wanted.metadata()),
                    registration.updateWeight(wanted.weight()));
            told = wanted;
            toldNanos = nowNanos;
        }
    }

    /** Whether the registry has confirmed that it drains. */
    boolean isDraining() {
        return told.status() == ReportedStatus.DRAINING && update.isDone();
    }

    boolean canUpdateTo(InstanceSpec wanted) {
        InstanceSpec registered = registration.spec();
        return wanted.endpoints().equals(registered.endpoints())
                && wanted.tags().equals(registered.tags())
                && wanted.zone().equals(registered.zone())
                && wanted.lease().equals(registered.lease());
    }

    /** Deregisters by its lease, so a successor stays. */
    CompletableFuture<Void> close() {
        return registration.closeAsync();
    }

    /** But for the lack of one: a first result is news, whatever its status. */
    private static InstanceSpec withoutOutputs(InstanceSpec spec) {
        return spec.withChecks(spec.checks().stream()
                .map(check -> check.output().equals(InstanceChecks.NO_RESULT)
                        ? check
                        : new Check(check.name(), check.status()))
                .toList());
    }
}
