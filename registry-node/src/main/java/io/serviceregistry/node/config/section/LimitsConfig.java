package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.SettingsSection;
import io.serviceregistry.node.config.value.TypedConfigReader;

/** Capacity limits, beyond which requests and connections are rejected. */
public record LimitsConfig(
        int maxInstancesPerService,
        int maxInstances,
        long maxDataBytes,
        int queueCommands,
        long queueBytes,
        int maxRequestBytes,
        int maxCallsPerConnection,
        int maxConnections,
        int maxConnectionsPerAddress) {
    public static LimitsConfig read(TypedConfigReader values) {
        SettingsSection section = values.section("limits", "Limits", "");
        return new LimitsConfig(
                section.number("limits.max-instances-per-service", 100_000, "1..1_000_000", """
                        Cluster-wide: the maximum number of instances of one service."""),
                section.number("limits.max-instances", 1_000_000, "1..100_000_000", """
                        Cluster-wide: the maximum number of instances in total."""),
                section.size("limits.max-data-size", "0B", "0B..1024GB", """
                        The highest [limit on the size of all data](../operations/sizing.md#data-size) that this node allows. The cluster uses
                        the lowest value among its voters. `0B` derives it from the heap."""),
                section.number("limits.lane-commands", 20_000, "1..10_000_000", """
                        The maximum number of commands in each of this node's write queues (*lanes*). If a queue is full, it rejects further
                        writes."""),
                section.size("limits.lane-size", "32MB", "1MB..4GB", "The capacity of each write queue in bytes."),
                // A request becomes one command, which must fit into a log entry of 1 MB together with its envelope.
                (int) section.size(
                        "limits.max-request-size", "1MB", "16KB..1MB", "The maximum size of a client request."),
                section.number("limits.max-calls-per-connection", 1_000, "1..1_000_000", """
                        The maximum number of concurrent calls and streams per connection."""),
                section.number("limits.max-connections", 0, "0..10_000_000", """
                        The maximum number of client connections, gRPC and HTTP combined. 0 means as many as fit into the heap. The limit on
                        open files also applies."""),
                section.number("limits.max-connections-per-address", 100_000, "1..10_000_000", """
                        The maximum number of connections from one IP address, capped at 90% of the total limit. Behind a proxy, all clients
                        share one address, unless the proxy uses the PROXY protocol."""));
    }
}
