package io.serviceregistry.node.service;

import io.serviceregistry.node.auth.Budgets;
import java.util.Locale;

/** What a caller may want, as the gate is asked for it. */
public enum Action {
    /** To look at nodes and the cluster. */
    LOOK(false, Budgets.Kind.READS),
    /** To read the catalog. */
    READ(true, Budgets.Kind.READS),
    /** To be told of its changes. */
    WATCH(true, Budgets.Kind.WATCHES),
    /** To register instances, change and remove them. */
    REGISTER(true, Budgets.Kind.WRITES),
    /** To keep them alive. */
    RENEW(true, Budgets.Kind.RENEWALS),
    /** To overrule what instances say of themselves. */
    OVERRULE(true, Budgets.Kind.WRITES),
    /** To change rights. */
    GRANT(true, Budgets.Kind.WRITES),
    /** To take all that there is along. */
    BACK_UP(true, Budgets.Kind.READS),
    /** To change who belongs to the cluster, and who leads. */
    MANAGE(false, Budgets.Kind.WRITES);

    private final boolean needsReadyNode;
    private final Budgets.Kind budget;

    Action(boolean needsReadyNode, Budgets.Kind budget) {
        this.needsReadyNode = needsReadyNode;
        this.budget = budget;
    }

    /** False for what helps a node that is in trouble, and is possible in whatever state it is. */
    boolean needsReadyNode() {
        return needsReadyNode;
    }

    Budgets.Kind budget() {
        return budget;
    }

    /** For people. */
    String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
