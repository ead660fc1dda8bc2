package io.serviceregistry.node.config.cluster;

import io.serviceregistry.node.config.value.SettingsSection;
import io.serviceregistry.node.config.value.TypedConfigReader;

/** The voters' settings for read replicas. */
public record ReplicasConfig(int minReady) {
    /** Each replica takes two of the 256 connections of a voter's peer port, and four while it replaces them. */
    public static final int MAX_REPLICAS = 50;

    public static ReplicasConfig read(TypedConfigReader values) {
        SettingsSection section = values.section("replicas", "Read replicas", "");
        return new ReplicasConfig(section.number("replicas.min-ready", 0, "0.." + MAX_REPLICAS, """
            The number of replicas that the clients need. While fewer are ready, the leader
            [suspends lease expiry](../operations/replicas.md#if-replicas-fail). Set it on every voter."""));
    }
}
