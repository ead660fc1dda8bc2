package io.serviceregistry.node.config;

/** Rate limits of this node, in requests per second and caller. 0 means unlimited. */
public record BudgetConfig(int reads, int writes, int renewals, int watches) {
    private static final int MAX = 10_000_000;

    public BudgetConfig {
        Range.check("budget.reads", reads, 0, MAX);
        Range.check("budget.writes", writes, 0, MAX);
        Range.check("budget.renewals", renewals, 0, MAX);
        Range.check("budget.watches", watches, 0, MAX);
    }
}
