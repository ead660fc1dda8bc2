package io.serviceregistry.node.replica;

import io.serviceregistry.node.lease.LeaseExpirer;
import java.lang.reflect.Field;

/** Wires a replica wrongly, for which it has no port. */
public final class PlantedReplica {
    private PlantedReplica() {}

    /** Changes go to an expirer that no leader asks. */
    public static void hideChangesFromTheExpirer(ReplicaState state) {
        try {
            Field expirer = ChangeReports.class.getDeclaredField("expirer");
            expirer.setAccessible(true);
            expirer.set(state.reports(), new LeaseExpirer());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
