package io.serviceregistry.node.boot;

import io.serviceregistry.node.api.cluster.NodeStatusProvider;
import io.serviceregistry.node.mirror.LinkFailure;
import io.serviceregistry.node.replication.LocalLogReader;
import java.util.Map;

/** The facts about a node's source of the log. Thread-safe and non-blocking. */
interface RoleConditions extends NodeStatusProvider.StorageStatus {
    /** Returns false once the node can get no more entries. */
    boolean isAlive();

    /** Returns true while committed entries wait for the apply thread. */
    boolean hasEntriesToApply();

    /** Returns true if a message of the voter has arrived recently. */
    boolean isInContact(String nodeId);

    LocalLogReader storedEntries();

    /** Returns why this node, as the leader of a restored cluster, has failed to query each remote. */
    Map<String, LinkFailure.Kind> remoteFailures();
}
