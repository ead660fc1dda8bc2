package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.RangeCheck;

/** Rate limits of this node, in requests per second and caller. 0 means unlimited. */
public record RateLimitConfig(int reads, int writes, int renewals, int watches) {
    private static final int MAX = 10_000_000;

    public RateLimitConfig {
        RangeCheck.check("budget.reads", reads, 0, MAX);
        RangeCheck.check("budget.writes", writes, 0, MAX);
        RangeCheck.check("budget.renewals", renewals, 0, MAX);
        RangeCheck.check("budget.watches", watches, 0, MAX);
    }
}
