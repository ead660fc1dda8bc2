package io.serviceregistry.node.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.Mutations;
import io.serviceregistry.node.testkit.Seeds;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fuzzes DNS queries. Each must be dropped or get a well-formed response within the size limit, and never cause an internal error. */
class QuestionsFuzzTest {
    private final TestedZone zone = new TestedZone(Map.of());

    @ParameterizedTest
    @ValueSource(
            strings = {
                "_orders._tcp.service.dc1.consul",
                "a.b.orders.service.consul",
                "0a000001.addr.consul",
                "web.node.consul"
            })
    void damagedQuestionIsAnsweredOrDropped(String name) {
        zone.registerMany("Orders", 25);
        byte[] good = Messages.withEdns(Messages.question("SRV", name), 4096, 0);

        Seeds.check(QuestionsFuzzTest.class, 5, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            for (int i = 0; i < 100; i++) {
                check(Mutations.of(good, random));
                check(Messages.withByte(good, random.nextInt(good.length), random.nextInt(256)));
            }
        });
    }

    private void check(byte[] message) {
        zone.send(message).map(zone::answer).ifPresent(answer -> {
            assertThat(answer.bytes()).isLessThanOrEqualTo(1232);
        });
        assertThat(zone.counted.remove()).isNotEmpty().doesNotEndWith("INTERNAL");
    }
}
