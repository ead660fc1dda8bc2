package io.serviceregistry.node.protocol.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.InputMutator;
import io.serviceregistry.node.testkit.SeededProperty;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fuzzes DNS queries. Each must be dropped or get a well-formed response within the size limit, and never cause an internal error. */
class DnsQueriesFuzzTest {
    private final DnsFixture zone = new DnsFixture(Map.of());

    @ParameterizedTest
    @ValueSource(
            strings = {
                "_orders._tcp.service.dc1.consul",
                "a.b.orders.service.consul",
                "0a000001.addr.consul",
                "web.node.consul"
            })
    void corruptQueryGetsAResponseOrIsDropped(String name) {
        zone.registerMany("Orders", 25);
        byte[] good = DnsClientCodec.withEdns(DnsClientCodec.query("SRV", name), 4096, 0);

        SeededProperty.check(DnsQueriesFuzzTest.class, 5, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            for (int i = 0; i < 100; i++) {
                check(InputMutator.of(good, random));
                check(DnsClientCodec.withByte(good, random.nextInt(good.length), random.nextInt(256)));
            }
        });
    }

    private void check(byte[] message) {
        zone.send(message).map(zone::awaitResponse).ifPresent(response -> {
            assertThat(response.bytes()).isLessThanOrEqualTo(1232);
        });
        assertThat(zone.counted.remove()).isNotEmpty().doesNotEndWith("INTERNAL");
    }
}
