package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.ServerUrl;
import java.util.List;

/**
 * Settings of the Eureka API: the configuration section {@code eureka}.
 *
 * @param peers the Eureka servers to which registrations are replicated
 */
public record EurekaConfig(CompatApiConfig protocol, List<ServerUrl> peers) {
    public static final String PEERS = "eureka.peers";

    /** The number of Eureka peers is limited because the leader tracks the replicated state of every instance for each of them. */
    private static final int MAX_PEERS = 16;

    public EurekaConfig {
        peers = List.copyOf(peers);
        if (peers.size() > MAX_PEERS) {
            throw new ConfigException(PEERS, peers.size(), "at most " + MAX_PEERS + " URLs");
        }
    }

    public static EurekaConfig read(TypedConfigReader values) {
        return new EurekaConfig(
                CompatApiConfig.read("eureka", values),
                values.list(PEERS).stream()
                        .map(url -> ServerUrl.parse(PEERS, url))
                        .distinct()
                        .toList());
    }
}
