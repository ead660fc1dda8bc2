package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.RangeCheck;

/**
 * Capacity limits, beyond which requests and connections are rejected.
 *
 * @param maxInstancesPerService maximum number of instances per service; cluster-wide
 * @param maxInstances maximum number of instances in the registry; cluster-wide
 * @param queueCommands maximum number of commands in each write queue of this node
 * @param queueBytes maximum size of the commands in each write queue of this node
 * @param maxRequestBytes maximum size of a client request
 * @param maxCallsPerConnection maximum number of concurrent calls and streams per connection
 * @param maxConnections maximum number of client connections, gRPC and HTTP combined
 * @param maxConnectionsPerAddress maximum number of client connections from one IP address
 */
public record LimitsConfig(
        int maxInstancesPerService,
        int maxInstances,
        int queueCommands,
        long queueBytes,
        int maxRequestBytes,
        int maxCallsPerConnection,
        int maxConnections,
        int maxConnectionsPerAddress) {
    public LimitsConfig {
        RangeCheck.check("limits.max-instances-per-service", maxInstancesPerService, 1, 1_000_000);
        RangeCheck.check("limits.max-instances", maxInstances, 1, 100_000_000);
        RangeCheck.check("limits.lane-commands", queueCommands, 1, 10_000_000);
        RangeCheck.checkSize("limits.lane-size", queueBytes, "1MB", "4GB");
        // A request becomes one command, which must fit into a log entry of 1 MB together with its envelope.
        RangeCheck.checkSize("limits.max-request-size", maxRequestBytes, "16KB", "1MB");
        RangeCheck.check("limits.max-calls-per-connection", maxCallsPerConnection, 1, 1_000_000);
        RangeCheck.check("limits.max-connections", maxConnections, 0, 10_000_000);
        RangeCheck.check("limits.max-connections-per-address", maxConnectionsPerAddress, 1, 10_000_000);
    }
}
