package io.serviceregistry.node.core.catalog;

import org.jspecify.annotations.Nullable;

/** The status of an instance as shown to clients. Constants are ordered from best to worst; a status override can only make it worse. */
public enum EffectiveStatus {
    UP,
    WARN,
    STARTING,
    DRAINING,
    OUT_OF_SERVICE,
    DOWN,
    LAPSED;

    /** Returns true if an instance with this status should receive traffic. */
    public boolean healthy() {
        return this == UP || this == WARN;
    }

    /**
     * Returns the effective status of an instance: {@code LAPSED} if its lease has expired, otherwise the worst of its reported status, its
     * health check results and the status override.
     */
    public static EffectiveStatus of(Instance instance, @Nullable StatusOverride override) {
        return instance.expired() ? LAPSED : ignoringExpiry(instance, override);
    }

    /** Returns the effective status of an instance, ignoring whether its lease has expired. */
    static EffectiveStatus ignoringExpiry(Instance instance, @Nullable StatusOverride override) {
        EffectiveStatus own = ofSpec(instance.spec());
        return override == null ? own : worse(own, override.status().effective());
    }

    private static EffectiveStatus ofSpec(InstanceSpec spec) {
        CheckStatus worst = CheckStatus.PASSING;
        for (HealthCheck check : spec.checks()) {
            worst = check.status().compareTo(worst) > 0 ? check.status() : worst;
        }
        if (worst == CheckStatus.CRITICAL) {
            return DOWN;
        }
        EffectiveStatus reported = spec.status().effective();
        return reported == UP && worst == CheckStatus.WARNING ? WARN : reported;
    }

    private static EffectiveStatus worse(EffectiveStatus a, EffectiveStatus b) {
        return a.compareTo(b) > 0 ? a : b;
    }
}
