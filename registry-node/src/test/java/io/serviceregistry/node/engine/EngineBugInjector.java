package io.serviceregistry.node.engine;

import io.serviceregistry.node.lease.LeaseExpirer;
import java.lang.reflect.Field;
import java.util.List;

/** Injects bugs into the wiring of an engine by reflection, where no interface allows it. */
public final class EngineBugInjector {
    private EngineBugInjector() {}

    /** Unsubscribes the leader's expirer from the change feed, so that it never learns of new leases. */
    public static void hideChangesFromTheExpirer(AppliedState state) {
        ((List<?>) field(state.feed(), "subscriptions"))
                .removeIf(each -> field(each, "subscriber") instanceof LeaseExpirer);
    }

    private static Object field(Object owner, String name) {
        try {
            Field field = owner.getClass().getDeclaredField(name);
            field.setAccessible(true);
            return field.get(owner);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
