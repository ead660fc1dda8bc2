package io.serviceregistry.client.internal.channel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.serviceregistry.node.testkit.ParserFuzzer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A fuzzed address is either rejected, or yields a valid authority and TLS host. */
class NodeAddressFuzzTest {
    @ParameterizedTest
    @ValueSource(strings = {"registry_n1.example.:7401", "[fe80::1%eth0]:7401", "[::ffff:127.0.0.1]:7401"})
    void addresses(String good) {
        ParserFuzzer.text(getClass(), good, IllegalArgumentException.class, text -> {
            NodeAddress address = NodeAddress.of(text);
            assertThatCode(() -> {
                        assertThat(address.authority()).endsWith(":" + address.port());
                        assertThat(address.tlsHost()).doesNotContain("%");
                        var unused = address.isLoopback();
                    })
                    .doesNotThrowAnyException();
        });
    }
}
