package io.serviceregistry.node.config;

import java.util.List;

/**
 * The section {@code eureka}.
 *
 * @param peers the Eureka servers that are given what is registered here
 */
public record EurekaConfig(DoorConfig door, List<ServerUrl> peers) {
    static final String PEERS = "eureka.peers";

    /** The leader remembers for each what it was told of every instance. */
    private static final int MAX_PEERS = 16;

    public EurekaConfig {
        peers = List.copyOf(peers);
        if (peers.size() > MAX_PEERS) {
            throw new ConfigException(PEERS, peers.size(), "at most " + MAX_PEERS + " URLs");
        }
    }

    static EurekaConfig read(ConfigValues values) {
        return new EurekaConfig(
                DoorConfig.read("eureka", values),
                values.list(PEERS).stream()
                        .map(url -> ServerUrl.parse(PEERS, url))
                        .distinct()
                        .toList());
    }
}
