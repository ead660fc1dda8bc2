package io.serviceregistry.node.config.value;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TrustedProxiesTest {
    private final TrustedProxies proxies = TrustedProxies.parse(List.of("10.0.0.5", "10.1.0.0/17", "fd00::/64"));

    /** In the second column, a semicolon separates two X-Forwarded-For headers. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            10.0.0.6   | 192.0.2.1                       | 10.0.0.6
            10.1.128.0 | 192.0.2.1                       | 10.1.128.0
            10.0.0.5   | ''                              | 10.0.0.5
            10.0.0.5   | 192.0.2.1                       | 192.0.2.1
            10.0.0.5   | 192.0.2.9, 192.0.2.1            | 192.0.2.1
            10.0.0.5   | 192.0.2.9;192.0.2.1, 10.1.127.9 | 192.0.2.1
            10.0.0.5   | 10.1.0.1, 10.1.0.2              | 10.1.0.1
            10.0.0.5   | 192.0.2.1:51234                 | 192.0.2.1
            10.0.0.5   | ::ffff:192.0.2.1                | 192.0.2.1
            fd00::7    | [2001:db8::1]:443               | 2001:db8::1
            fd00::7    | 2001:db8::1                     | 2001:db8::1
            10.0.0.5   | 192.0.2.9, unknown              | 10.0.0.5
            10.0.0.5   | 192.0.2.9,                      | 192.0.2.9
            10.0.0.5   | localhost                       | 10.0.0.5
            10.0.0.5   | 192.0.2.256                     | 10.0.0.5
            10.0.0.5   | 1:2                             | 10.0.0.5
            """)
    void theCallerIsTheLastHopThatIsNotTrusted(String peer, String headers, String caller) throws Exception {
        assertThat(proxies.caller(InetAddress.getByName(peer), List.of(headers.split(";"))))
                .isEqualTo(InetAddress.getByName(caller));
    }

    @ParameterizedTest
    @ValueSource(strings = {"proxy.example", "10.0.0.5:80", "10.0.0.0/33", "10.0.0.0/", "10.0.0", "010.0.0.1", "*"})
    void onlyAddressesAndCidrBlocksAreAccepted(String entry) {
        assertThatThrownBy(() -> TrustedProxies.parse(List.of(entry)))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll(TrustedProxies.KEY, "CIDR");
    }
}
