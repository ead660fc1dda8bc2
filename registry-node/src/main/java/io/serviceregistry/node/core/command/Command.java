package io.serviceregistry.node.core.command;

import io.serviceregistry.node.core.access.RevokeGrant;
import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.access.SetGrant;
import io.serviceregistry.node.core.catalog.command.ClearOverride;
import io.serviceregistry.node.core.catalog.command.DeregisterInstance;
import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.catalog.command.ReleaseHold;
import io.serviceregistry.node.core.catalog.command.RemoveCritical;
import io.serviceregistry.node.core.catalog.command.ReportCheck;
import io.serviceregistry.node.core.catalog.command.SetOverride;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.core.cluster.AdoptSettings;
import io.serviceregistry.node.core.cluster.CompareStates;
import io.serviceregistry.node.core.cluster.FoundCluster;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.lease.BeginTerm;
import io.serviceregistry.node.core.lease.ExpireLeases;
import io.serviceregistry.node.core.lease.RenewLeases;
import io.serviceregistry.node.core.permission.RequiredPermission;
import org.jspecify.annotations.Nullable;

/**
 * A state machine command in the Raft log. A command's fingerprint distinguishes a retry from a different request that reuses the request
 * id. Class names match the log schema and appear in the golden files.
 */
public interface Command extends Fingerprint.Part {
    /** Returns the feature level that this command requires. Below that level it is rejected, because some member may not support it. */
    default int requiredLevel() {
        return FeatureLevel.FIRST;
    }

    /** Returns this command without the fields that a state of the given feature level ignores. */
    default Command asAppliedAt(int featureLevel) {
        return this;
    }

    /** Returns the permission that the caller needs, or null for a command that only nodes issue. */
    default @Nullable RequiredPermission requiredPermission() {
        return null;
    }

    /** Calls the visitor's method for this command. */
    <R> R accept(Visitor<R> visitor);

    /** A visitor with one method per command type, so that the compiler detects an unhandled command. */
    interface Visitor<R> {
        R register(RegisterInstance command);

        R renew(RenewLeases command);

        R update(UpdateInstance command);

        R deregister(DeregisterInstance command);

        R expire(ExpireLeases command);

        R beginTerm(BeginTerm command);

        R adoptSettings(AdoptSettings command);

        R setOverride(SetOverride command);

        R clearOverride(ClearOverride command);

        R releaseHold(ReleaseHold command);

        R endDue(EndDue command);

        R barrier(Barrier command);

        R compareStates(CompareStates command);

        R raiseFeatureLevel(RaiseFeatureLevel command);

        R foundCluster(FoundCluster command);

        R setGrant(SetGrant command);

        R revokeGrant(RevokeGrant command);

        R setClosed(SetClosed command);

        R reportCheck(ReportCheck command);

        R removeCritical(RemoveCritical command);
    }
}
