package io.serviceregistry.cli.agent.check;

import io.serviceregistry.checks.HealthProber;
import io.serviceregistry.checks.ProbeResult;
import io.serviceregistry.checks.ProbeStatus;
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
final class AliasCheckProber implements HealthProber {
    private final ServiceView view;
    private final InstanceKey aliased;
    private boolean first = true;

    AliasCheckProber(ServiceView view, InstanceKey aliased) {
        this.view = view;
        this.aliased = aliased;
    }

    /** Only the first probe waits for the view to sync, because waiting probes would accumulate during an outage. */
    @Override
    public CompletableFuture<ProbeResult> probe() {
        boolean waits = first;
        first = false;
        return waits
                ? view.synced().handle((snapshot, refusal) -> currentResult())
                : CompletableFuture.completedFuture(currentResult());
    }

    private ProbeResult currentResult() {
        boolean any = aliased.instanceId().isEmpty();
        String name = any ? aliased.namespace() + '/' + aliased.service() : aliased.toString();
        ServiceSnapshot known = view.current();
        if (view.state().refusal().isPresent()) {
            return ProbeResult.critical("the agent may not discover " + name);
        }
        if (known.source() == ServiceSnapshot.Source.NONE) {
            return ProbeResult.critical("no data received for " + name + " yet");
        }
        return known.all().stream()
                .filter(instance -> any || instance.spec().key().equals(aliased))
                .min(Comparator.comparing(AliasCheckProber::healthOf))
                .map(best -> new ProbeResult(healthOf(best), name + " is " + best.status()))
                .orElseGet(() -> ProbeResult.critical(name + " is not registered"));
    }

    private static ProbeStatus healthOf(Instance instance) {
        if (!instance.healthy()) {
            return ProbeStatus.CRITICAL;
        }
        return instance.status() == EffectiveStatus.WARN ? ProbeStatus.WARNING : ProbeStatus.PASSING;
    }
}
