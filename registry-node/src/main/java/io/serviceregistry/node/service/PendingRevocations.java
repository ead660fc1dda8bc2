package io.serviceregistry.node.service;

import io.serviceregistry.node.core.access.Grant;
import io.serviceregistry.node.core.access.Rights;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.Entry;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.RevokeGrant;
import io.serviceregistry.node.core.command.SetClosed;
import io.serviceregistry.node.core.command.SetGrant;
import java.util.HashSet;
import java.util.Set;

/**
 * The permissions that entries in the log, but not yet applied, may take away. The cluster may have committed these entries without
 * this node knowing. Filled by one thread, and not changed once it is published.
 */
final class PendingRevocations {
    private final Set<String> changedGrants = new HashSet<>();
    private boolean closes;
    private long timeMillis;

    void add(Entry entry) {
        timeMillis = Math.max(timeMillis, entry.timeMillis());
        for (LoggedCommand logged : entry.commands()) {
            Command command = logged.command();
            if (command instanceof RevokeGrant revoke) {
                changedGrants.add(revoke.who());
            } else if (command instanceof SetGrant replace) {
                changedGrants.add(replace.who()); // the new rules may allow less
            } else if (command instanceof SetClosed mode) {
                closes |= mode.closed();
            }
        }
    }

    /** Returns true if the entries may reduce these permissions. */
    boolean affect(Rights rights) {
        return (closes && rights.open()) || rights.grants().stream().anyMatch(this::affect);
    }

    private boolean affect(Grant grant) {
        return changedGrants.contains(grant.who())
                || (grant.expiresAtMillis() != Grant.NEVER && grant.expiresAtMillis() <= timeMillis);
    }
}
