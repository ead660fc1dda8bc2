package io.serviceregistry.node.protocol.consul.model;

import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.ProtocolSpecificData;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Recognizes a Consul registration that needs no write. Sidecars repeat theirs every few seconds, and as in Consul, that must neither change
 * an index nor wake a blocking query.
 */
public final class RepeatedRegistration {
    /** A repetition leaves a timer running until the TTL divided by this has passed, so a long TTL causes few writes. */
    private static final int TIMER_DIVISOR = 10;

    /** The most by which registry time is behind on a healthy node. */
    private static final long REGISTRY_TIME_LAG_MILLIS = 1_000;

    private RepeatedRegistration() {}

    /**
     * Returns true if storing a validated spec would only renew the lease of the instance. A registration also restarts the delay of
     * {@code DeregisterCriticalServiceAfter}, which needs a write: a restarted service would otherwise be removed before its first probe.
     */
    public static boolean changesNothing(
            Instance stored, InstanceSpec requested, CheckRestarts restarts, long registryMillis) {
        InstanceSpec current = stored.declaredSpec().withDeclaredTags();
        return !stored.expired()
                && current.origin().protocol().equals(ConsulInstanceData.PROTOCOL)
                && current.checks().stream().noneMatch(HealthCheck::isPendingRemoval)
                && commonFields(current).equals(commonFields(requested))
                && consulFields(current).equals(consulFields(requested))
                && !hasTimerToRestart(
                        current, restarts, registryMillis + REGISTRY_TIME_LAG_MILLIS - stored.registeredAtMillis());
    }

    /** A TTL check that is not backed by the lease has a timer on every node, which only a write restarts. A critical check cannot expire, so it needs no restart. */
    private static boolean hasTimerToRestart(InstanceSpec spec, CheckRestarts restarts, long ageMillis) {
        List<ConsulInstanceData.CheckLabel> labels = ConsulInstanceData.of(spec).checks();
        return IntStream.range(0, labels.size()).anyMatch(position -> {
            ConsulInstanceData.CheckLabel label = labels.get(position);
            return label.hasTimer()
                    && restarts.ids().contains(label.id())
                    && ageMillis >= label.ttlMillis() / TIMER_DIVISOR
                    && !isCritical(spec, label.key(position));
        });
    }

    private static boolean isCritical(InstanceSpec spec, String checkName) {
        return spec.checks().stream()
                .anyMatch(check -> check.name().equals(checkName) && check.status() == CheckStatus.CRITICAL);
    }

    private static InstanceSpec commonFields(InstanceSpec spec) {
        return spec.toBuilder()
                .checks(spec.checks().stream()
                        .map(check -> check.withSince(HealthCheck.NO_TIMESTAMP))
                        .map(check -> check.probe() == null
                                ? check
                                : check.withProbe(check.probe().unconfined()))
                        .toList())
                .origin(ProtocolSpecificData.NONE)
                .build();
    }

    /** Returns the Consul fields without the starts of the timers. */
    private static ConsulInstanceData consulFields(InstanceSpec spec) {
        ConsulInstanceData data = ConsulInstanceData.of(spec);
        List<ConsulInstanceData.CheckLabel> labels = data.checks().stream()
                .map(label -> label.withTimer(label.ttlMillis(), 0))
                .toList();
        return new ConsulInstanceData(
                data.node(), data.service(), labels, data.maintenance(), data.copied(), data.extraMeta());
    }
}
