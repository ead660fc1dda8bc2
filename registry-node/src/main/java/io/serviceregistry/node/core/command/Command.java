package io.serviceregistry.node.core.command;

import io.serviceregistry.node.core.access.Need;
import io.serviceregistry.node.core.model.FeatureLevel;
import io.serviceregistry.node.core.model.Fingerprint;
import org.jspecify.annotations.Nullable;

/**
 * One decision in the log. Commands add themselves to a fingerprint, by which a repeated request is told from a
 * different one under the same id.
 */
public sealed interface Command extends Fingerprint.Part
        permits RegisterInstance,
                RenewLeases,
                UpdateInstance,
                DeregisterInstance,
                ExpireLeases,
                BeginTerm,
                AdoptSettings,
                SetOverride,
                ClearOverride,
                ReleaseHold,
                EndDue,
                Barrier,
                CompareStates,
                RaiseFeatureLevel,
                FoundCluster,
                SetGrant,
                RevokeGrant,
                SetClosed,
                ReportCheck,
                RemoveCritical {
    /** The feature level since which it may be in the log: in a state below it is refused, for a member may not understand it. */
    default int requiredLevel() {
        return FeatureLevel.FIRST;
    }

    /** Returns this command without the fields that a state of the given feature level ignores. */
    default Command asAppliedAt(int featureLevel) {
        return this;
    }

    /** The right that its caller needs; null for a command that the nodes alone make. */
    default @Nullable Need need() {
        return null;
    }

    /** Calls the visitor's method for this command. */
    <R> R accept(Visitor<R> visitor);

    /** One method for each command: the compiler sees to it that none is forgotten. */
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
