package io.serviceregistry.client.internal.watch;

import io.serviceregistry.client.EmptyReason;
import io.serviceregistry.client.InstanceChanges;
import io.serviceregistry.client.WatchedInstances;
import io.serviceregistry.client.internal.call.ClusterIdentity;
import java.util.List;
import java.util.Map;

/** A complete update of the watched instances: a snapshot or a set of changes. */
public sealed interface WatchUpdate {

    /**
     * A complete snapshot that replaces the watched instances.
     *
     * @param previous the instances before the snapshot
     * @param current the instances in the snapshot
     * @param cluster the cluster that sent the snapshot
     * @param clusterName the name of that cluster if it is a remote, or else its id
     * @param emptyReasons by service name, the reason that the registry gave for a requested service having no matching instance
     * @param otherNamespaces by the name of each missing service, the namespaces that have a service of that name
     * @param authoritative true if missing instances must not be retained: the watch has failed over, or it reads a mirror, in which the
     *     node has already retained them
     */
    record Synced(
            WatchedInstances previous,
            WatchedInstances current,
            ClusterIdentity cluster,
            String clusterName,
            Map<String, EmptyReason> emptyReasons,
            Map<String, List<String>> otherNamespaces,
            boolean authoritative)
            implements WatchUpdate {
        public Synced {
            emptyReasons = Map.copyOf(emptyReasons);
        }
    }

    /**
     * An incremental change of the watched instances.
     *
     * @param current the instances after the change
     */
    record Changed(InstanceChanges changes, WatchedInstances current) implements WatchUpdate {}
}
