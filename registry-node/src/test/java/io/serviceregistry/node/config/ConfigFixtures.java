package io.serviceregistry.node.config;

/** YAML fixtures for the tests of the configuration loader. */
final class ConfigFixtures {
    /** A configuration with only the required keys. Tests append to its last section, and expect the appended text in line 8. */
    static final String MINIMAL = """
            cluster:
              id: local
              members:
                - {id: n1, grpc: "127.0.0.1:7401", peer: "127.0.0.1:7701", raft: "127.0.0.1:7601"}
            node:
              id: n1
              data-dir: data/n1
            """;

    private ConfigFixtures() {}
}
