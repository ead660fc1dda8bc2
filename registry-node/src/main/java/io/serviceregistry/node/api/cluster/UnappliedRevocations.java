package io.serviceregistry.node.api.cluster;

import io.serviceregistry.node.core.access.Grant;
import io.serviceregistry.node.core.access.GrantCommand;
import io.serviceregistry.node.core.access.NamespaceGrants;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.LogEntry;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.state.DeleteNamespace;
import java.util.HashSet;
import java.util.Set;

/**
 * The permissions that entries in the log, but not yet applied, may take away. The cluster may have committed these entries without
 * this node knowing. Filled by one thread, and not changed once it is published.
 */
final class UnappliedRevocations {
    private final Set<String> changedGrants = new HashSet<>();
    private final Set<NamespaceGrants> deletedNamespaces = new HashSet<>();
    private boolean enablesEnforcement;
    private long timeMillis;

    void add(LogEntry entry) {
        timeMillis = Math.max(timeMillis, entry.timeMillis());
        for (LoggedCommand logged : entry.commands()) {
            Command command = logged.command();
            if (command instanceof GrantCommand change) {
                changedGrants.add(change.principal()); // new rules may allow less, and a rotation may revoke a secret
            } else if (command instanceof DeleteNamespace deletion) {
                deletedNamespaces.add(new NamespaceGrants(deletion.namespace()));
            } else if (command instanceof SetClosed mode) {
                enablesEnforcement |= mode.enforced();
            }
        }
    }

    /** Returns true if the entries may reduce these permissions. */
    boolean affect(Permissions rights) {
        return (enablesEnforcement && rights.unenforced())
                || rights.grants().stream().anyMatch(this::affect);
    }

    private boolean affect(Grant grant) {
        return changedGrants.contains(grant.principal())
                || grant.isDueAt(timeMillis)
                || deletedNamespaces.stream().anyMatch(deleted -> deleted.changes(grant));
    }
}
