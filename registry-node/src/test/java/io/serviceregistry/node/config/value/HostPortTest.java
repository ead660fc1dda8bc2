package io.serviceregistry.node.config.value;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HostPortTest {
    @ParameterizedTest
    @CsvSource({
        "10.0.0.7:7401, 10.0.0.7",
        "registry_n1:7401, registry_n1",
        "[::1]:7401, ::1",
        "[fe80::1%eth0]:7401, fe80::1%eth0",
    })
    void roundTripsEveryKindOfHost(String text, String host) {
        HostPort address = HostPort.parse("grpc", text);
        assertThat(address).isEqualTo(new HostPort(host, 7401)).hasToString(text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"::1:7401", "[::1]", "[::1%]:7401", "[host]:7401", "host", "host:0", "host:65536", ":7401"})
    void rejectsInvalidAddressesWithTheExpectedSyntax(String text) {
        assertThatThrownBy(() -> HostPort.parse("grpc", text))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(HostPort.SYNTAX);
    }

    @Test
    void resolvesHostsWithTheSystemResolver() throws Exception {
        assertThat(new HostPort("::1", 7401).resolve())
                .singleElement()
                .satisfies(found -> assertThat(found.getPort()).isEqualTo(7401))
                .satisfies(found ->
                        assertThat(found.getAddress().isLoopbackAddress()).isTrue());
    }
}
