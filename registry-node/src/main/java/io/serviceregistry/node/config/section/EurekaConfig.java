package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.ServerUrl;
import io.serviceregistry.node.config.value.SettingsSection;
import io.serviceregistry.node.config.value.TypedConfigReader;
import java.util.List;

/** Settings of the Eureka API: the configuration section {@code eureka}. */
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
        SettingsSection section = values.section("eureka", "Eureka API", """
                These settings configure the Eureka API, which is served under `/eureka`, `/eureka/v2` and `/v2`. Clients pass a token as
                the password in their URL. See [Eureka API](eureka-api.md) for the supported endpoints and the differences from Eureka.""");
        CompatApiConfig protocol =
                CompatApiConfig.read(section, "Eureka", 0, """
                The port of the Eureka API. 0 means the node's HTTP port. Eureka's default is 8761.""", "The only namespace that Eureka clients see.");
        return new EurekaConfig(protocol, parsePeers(section.list(PEERS, "", """
                        The URLs of all servers of a Eureka cluster to replicate with, such as `https://user:password@eureka-1:8761/eureka`.
                        Must be the same on every node.""")));
    }

    public static List<ServerUrl> parsePeers(List<String> urls) {
        return urls.stream().map(url -> ServerUrl.parse(PEERS, url)).distinct().toList();
    }
}
