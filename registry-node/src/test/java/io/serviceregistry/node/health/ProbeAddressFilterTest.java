package io.serviceregistry.node.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.NodeConfigLoader;
import io.serviceregistry.node.config.value.HostPort;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the probe address filter as a pure function. No connection is opened. */
class ProbeAddressFilterTest {
    @ParameterizedTest
    @CsvSource({
        "127.0.0.1, 80, loopback",
        "127.9.9.9, 80, loopback",
        "0.0.0.0, 80, loopback",
        "::, 80, loopback",
        "::1, 80, loopback",
        "169.254.169.254, 80, link-local",
        "fe80::1, 80, link-local",
        "64:ff9b::169.254.0.1, 80, link-local",
        "fd00:ec2::254, 80, link-local",
        "100.100.100.200, 80, link-local",
        "192.0.2.1, 7601, nodes",
        "192.0.2.1, 8500, nodes",
        "198.51.100.1, 7701, nodes"
    })
    void rejectsInternalAddressesUnlessAllowed(String address, int port, String allowance) {
        InetSocketAddress target = new InetSocketAddress(address, port);
        assertThat(rules("").findRejection(target))
                .contains("not probed: the address needs " + allowance + " in checks.allow of the nodes");
        assertThat(rules(allowance).findRejection(target)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"192.0.2.1, 8080", "192.0.2.7, 7601", "2001:db8::1, 80"})
    void otherPortsAndOtherMachinesAreProbed(String address, int port) {
        assertThat(rules("").findRejection(new InetSocketAddress(address, port)))
                .isEmpty();
    }

    @Test
    void allowingLoopbackDoesNotAllowThePortsOfNodes() {
        InetSocketAddress peerPort = new InetSocketAddress("127.0.0.2", 7601);
        assertThat(rules("loopback").findRejection(peerPort)).isPresent();
        assertThat(rules(" Loopback, NODES,").findRejection(peerPort)).isEmpty();
    }

    @Test
    void treatsAnIpv4MappedAddressAsIpv4() throws Exception {
        InetAddress mapped =
                Inet6Address.getByAddress("web", HexFormat.of().parseHex("00000000000000000000ffff7f000001"), 0);
        assertThat(rules("").findRejection(new InetSocketAddress(mapped, 80))).isPresent();
    }

    @Test
    void blocksThePortsOfReplicas() {
        assertThat(rules("").findRejection(new InetSocketAddress("203.0.113.9", 7406)))
                .isPresent();
        assertThat(rules("").findRejection(new InetSocketAddress("203.0.113.9", 80)))
                .isEmpty();
    }

    private static ProbeAddressFilter rules(String allow) {
        NodeConfig config = NodeConfigLoader.parse("""
                cluster:
                  id: test
                  members:
                    - {id: n1, grpc: "192.0.2.1:7401", peer: "192.0.2.1:7601", raft: "192.0.2.1:7701"}
                node: {id: n1, data-dir: data}
                consul: {enabled: true, port: 8500}
                """, Map.of("REGISTRY_CHECKS_ALLOW", allow));
        ProbeAddressFilter rules =
                new ProbeAddressFilter(config, config.cluster(), () -> List.of(new HostPort("203.0.113.9", 7406)));
        rules.updateAddresses("n1", Set.of("198.51.100.1"));
        return rules;
    }
}
