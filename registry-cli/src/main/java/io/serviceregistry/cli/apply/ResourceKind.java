package io.serviceregistry.cli.apply;

import java.util.Locale;

/**
 * The kinds of resources, in the order of writing. Quotas precede the data that may need a higher one. Overrides precede instances, so that a
 * drained instance never receives traffic.
 */
public enum ResourceKind {
    QUOTA,
    KEY,
    OVERRIDE,
    WEIGHT,
    INSTANCE,
    GRANT;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
