package io.serviceregistry.node.service;

import io.serviceregistry.node.auth.Budgets;
import java.util.Locale;

/** The kind of an API request, which determines its rate limit and whether it needs a ready node. */
public enum Action {
    /** Reads the status of nodes and of the cluster. */
    LOOK(false, Budgets.Kind.READS),
    /** Reads the service catalog. */
    READ(true, Budgets.Kind.READS),
    /** Watches the service catalog for changes. */
    WATCH(true, Budgets.Kind.WATCHES),
    /** Registers, updates or deregisters instances. */
    REGISTER(true, Budgets.Kind.WRITES),
    /** Renews leases. */
    RENEW(true, Budgets.Kind.RENEWALS),
    /** Sets or clears a status override, or ends self-preservation of a service. */
    OVERRULE(true, Budgets.Kind.WRITES),
    /** Changes permissions. */
    GRANT(true, Budgets.Kind.WRITES),
    /** Downloads a backup of the whole state. */
    BACK_UP(true, Budgets.Kind.READS),
    /** Changes the cluster membership or the leader. */
    MANAGE(false, Budgets.Kind.WRITES);

    private final boolean needsReadyNode;
    private final Budgets.Kind budget;

    Action(boolean needsReadyNode, Budgets.Kind budget) {
        this.needsReadyNode = needsReadyNode;
        this.budget = budget;
    }

    /** Returns false for diagnostic and recovery actions, which are allowed even if the node is not ready. */
    boolean needsReadyNode() {
        return needsReadyNode;
    }

    Budgets.Kind budget() {
        return budget;
    }

    /** Returns the action's name in lower case, for display. */
    String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
