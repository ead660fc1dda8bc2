package io.serviceregistry.client.internal.channel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the parsing and formatting of node addresses. */
class NodeAddressTest {

    @ParameterizedTest
    @CsvSource({
        "localhost:7401, localhost",
        "registry_n1:7401, registry_n1",
        "10.0.0.7:7401, 10.0.0.7",
        "[::1]:7401, ::1",
        "[::ffff:10.0.0.7]:7401, ::ffff:10.0.0.7",
        "[fe80::1%eth0]:7401, fe80::1%eth0",
        "[FE80::1%3]:7401, FE80::1%3"
    })
    void roundTrips(String text, String host) {
        NodeAddress address = NodeAddress.of(text);
        assertThat(address).isEqualTo(new NodeAddress(host, 7401)).hasToString(text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost", "::1:7401", "http://n1:7401", "n1:", ":7401", "n 1:7401", "n1:port", "[::1]"})
    void rejectsAndQuotesAnInvalidAddress(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> NodeAddress.of(text))
                .withMessageStartingWith("address: " + text + " (expected: host:port)");
    }

    @ParameterizedTest
    @ValueSource(strings = {"::1:7401", "fd00::7", "2001:db8:0:0:0:0:0:7:7401"})
    void suggestsBracketsForIpv6(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> NodeAddress.of(text))
                .withMessageEndingWith("IPv6 goes in brackets, as in [::1]:7401");
    }

    @Test
    void authorityOmitsTheZoneId() {
        assertThat(NodeAddress.of("[fe80::1%eth0]:7401").authority()).isEqualTo("[fe80::1]:7401");
    }
}
