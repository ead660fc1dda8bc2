package io.serviceregistry.cli.agent.check;

import io.serviceregistry.checks.Finding;
import io.serviceregistry.checks.Health;
import io.serviceregistry.checks.Prober;
import io.serviceregistry.client.EffectiveStatus;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.ServiceSnapshot;
import io.serviceregistry.client.ServiceView;
import java.util.Comparator;
import java.util.concurrent.CompletableFuture;

/**
 * An alias check: mirrors the health of another instance, or of the healthiest instance of a service. It reads a cached view, so a registry
 * outage does not change the result.
 */
final class AliasProber implements Prober {
    private final ServiceView view;
    private final InstanceKey other;
    private boolean first = true;

    AliasProber(ServiceView view, InstanceKey other) {
        this.view = view;
        this.other = other;
    }

    /** Only the first probe waits for the view to sync, because waiting probes would accumulate during an outage. */
    @Override
    public CompletableFuture<Finding> probe() {
        boolean waits = first;
        first = false;
        return waits
                ? view.synced().handle((snapshot, refusal) -> finding())
                : CompletableFuture.completedFuture(finding());
    }

    private Finding finding() {
        boolean any = other.instanceId().isEmpty();
        String name = any ? other.namespace() + '/' + other.service() : other.toString();
        ServiceSnapshot known = view.current();
        if (view.state().refusal().isPresent()) {
            return Finding.critical("the agent may not discover " + name);
        }
        if (known.source() == ServiceSnapshot.Source.NONE) {
            return Finding.critical("no data received for " + name + " yet");
        }
        return known.all().stream()
                .filter(instance -> any || instance.spec().key().equals(other))
                .min(Comparator.comparing(AliasProber::healthOf))
                .map(best -> new Finding(healthOf(best), name + " is " + best.status()))
                .orElseGet(() -> Finding.critical(name + " is not registered"));
    }

    private static Health healthOf(Instance instance) {
        if (!instance.healthy()) {
            return Health.CRITICAL;
        }
        return instance.status() == EffectiveStatus.WARN ? Health.WARNING : Health.PASSING;
    }
}
