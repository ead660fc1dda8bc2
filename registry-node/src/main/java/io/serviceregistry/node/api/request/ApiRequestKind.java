package io.serviceregistry.node.api.request;

import io.serviceregistry.node.auth.CallerRateLimiter;
import java.util.Locale;

/** The kind of an API request, which determines its rate limit and whether it needs a ready node. */
public enum ApiRequestKind {
    /** Reads the status of nodes and of the cluster. */
    LOOK(false, CallerRateLimiter.Kind.READS),
    /** Reads the service catalog. */
    READ(true, CallerRateLimiter.Kind.READS),
    /** Watches the service catalog for changes. */
    WATCH(true, CallerRateLimiter.Kind.WATCHES),
    /** Registers, updates or deregisters instances. */
    REGISTER(true, CallerRateLimiter.Kind.WRITES),
    /** Renews leases. */
    RENEW(true, CallerRateLimiter.Kind.RENEWALS),
    /** Sets or clears a status override, ends self-preservation of a service, or resumes locks after a restore. */
    OVERRULE(true, CallerRateLimiter.Kind.WRITES),
    /** Opens or closes a session, or acquires or releases a lock. */
    LOCK(true, CallerRateLimiter.Kind.WRITES),
    /** Writes to the key-value store. */
    WRITE_KEYS(true, CallerRateLimiter.Kind.WRITES),
    /** Changes permissions. */
    GRANT(true, CallerRateLimiter.Kind.WRITES),
    /** Adds, changes or removes a remote cluster. */
    CHANGE_REMOTES(true, CallerRateLimiter.Kind.WRITES),
    /** Downloads a backup of the whole state. */
    BACK_UP(true, CallerRateLimiter.Kind.READS),
    /** Changes the cluster membership or the leader. */
    MANAGE(false, CallerRateLimiter.Kind.WRITES);

    private final boolean needsReadyNode;
    private final CallerRateLimiter.Kind rateLimit;

    ApiRequestKind(boolean needsReadyNode, CallerRateLimiter.Kind rateLimit) {
        this.needsReadyNode = needsReadyNode;
        this.rateLimit = rateLimit;
    }

    /** Returns false for diagnostic and recovery actions, which are allowed even if the node is not ready. */
    public boolean needsReadyNode() {
        return needsReadyNode;
    }

    public CallerRateLimiter.Kind rateLimit() {
        return rateLimit;
    }

    /** Returns the action's name in lower case, for display. */
    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
