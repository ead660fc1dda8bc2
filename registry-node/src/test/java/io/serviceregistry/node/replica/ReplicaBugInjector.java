package io.serviceregistry.node.replica;

import io.serviceregistry.node.lease.LeaseExpirer;
import java.lang.reflect.Field;

/** Injects bugs into the wiring of a replica by reflection, where no interface allows it. */
public final class ReplicaBugInjector {
    private ReplicaBugInjector() {}

    /** Sends applied changes to an unused expirer, so that the leader's expirer never learns of new leases. */
    public static void hideChangesFromTheExpirer(ReplicaState state) {
        try {
            Field expirer = ChangeDispatcher.class.getDeclaredField("expirer");
            expirer.setAccessible(true);
            expirer.set(state.reports(), new LeaseExpirer());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
