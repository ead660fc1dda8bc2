package io.serviceregistry.node.config;

import io.serviceregistry.node.testkit.Fuzz;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A configuration is read, or refused in words for the operator. */
class ConfigFuzzTest {
    private static final String FILE = """
            cluster:
              id: test
              members:
                - {id: n1, grpc: "a:7401", peer: "[::1]:7701", raft: '10.0.0.1:7601'}
            node:
              id: n1 # this one
              data-dir: /nowhere/n1
            raft: {snapshot-interval: 1h30m, snapshot-size: 64MiB, snapshot-entries: 100_000}
            tls: {mode: required, cert: n1.pem, key: n1.key, ca: ca.pem}
            """;

    @Test
    void files() {
        Fuzz.text(getClass(), FILE, ConfigException.class, text -> NodeConfigLoader.parse(text, Map.of()));
    }

    @Test
    void membersInAVariable() {
        Fuzz.text(
                getClass(),
                "n1=a:1,a:2,a:3;n2=[::1]:1,[::1]:2,[::1]:3,b_2:4",
                ConfigException.class,
                MembersText::fromVariable);
    }
}
