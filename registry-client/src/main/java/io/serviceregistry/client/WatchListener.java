package io.serviceregistry.client;

/**
 * A listener for the events of an {@link InstanceWatch}. Callbacks run one at a time and in order, on a thread that all listeners of the
 * client share. A callback that blocks delays other callbacks, but not the watch. Exceptions that it throws are logged.
 */
public interface WatchListener {

    /** Called before each {@link #synced}, with the {@linkplain ClusterResult#cluster cluster} of the instances that follow. */
    default void clusterSelected(String cluster) {}

    /**
     * Called when the watch has received the full set of matching instances: at the start, and whenever it cannot resume incrementally.
     *
     * @param previous the instances before the sync
     * @param current the instances after the sync
     */
    default void synced(WatchedInstances previous, WatchedInstances current) {}

    /**
     * Called when the watch has received incremental changes.
     *
     * @param changes the changes since the previous revision
     * @param current the matching instances after the changes
     */
    default void changed(InstanceChanges changes, WatchedInstances current) {}

    /** Called when the connection state of the watch has changed. */
    default void stateChanged(WatchState previous, WatchState current) {}
}
