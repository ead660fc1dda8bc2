package io.serviceregistry.cli.apply;

import java.util.Locale;

/** The kinds of resources, in the order of writing. Overrides precede instances, so that a drained instance never receives traffic. */
public enum ResourceKind {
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
