package io.serviceregistry.node.auth;

import java.util.Locale;

/** A caller makes more calls than he may. Nothing of this one was done. */
public final class OverBudgetException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int limit;

    OverBudgetException(String caller, Budgets.Kind kind, int limit) {
        super(
                caller + " is past the budget of " + limit + ' ' + kind.name().toLowerCase(Locale.ROOT)
                        + " a second at this node",
                null,
                false,
                false);
        this.limit = limit;
    }

    /** Calls a second. */
    public int limit() {
        return limit;
    }
}
