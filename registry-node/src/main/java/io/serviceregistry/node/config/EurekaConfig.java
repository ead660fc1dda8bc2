package io.serviceregistry.node.config;

import java.util.List;
import java.util.stream.Stream;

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
                Stream.of(values.text(PEERS).split("[,\\s]+"))
                        .filter(url -> !url.isEmpty())
                        .map(url -> ServerUrl.parse(PEERS, url))
                        .distinct()
                        .toList());
    }
}
