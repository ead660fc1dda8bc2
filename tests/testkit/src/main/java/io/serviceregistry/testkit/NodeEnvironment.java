package io.serviceregistry.testkit;

import java.util.List;

/** The environment in which the nodes of a cluster run on this machine, such as one network namespace for each. */
public interface NodeEnvironment {
    NodeEnvironment LOOPBACK = nodeId -> "127.0.0.1";

    NodeEnvironment IPV6_LOOPBACK = nodeId -> "[::1]";

    /** Returns the host at which clients and other nodes reach a node. */
    String host(String nodeId);

    /** Wraps a command so that it runs in the node's environment. The wrapper must exec it, to keep the process id. */
    default List<String> command(String nodeId, List<String> command) {
        return command;
    }
}
