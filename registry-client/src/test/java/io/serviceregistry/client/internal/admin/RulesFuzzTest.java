package io.serviceregistry.client.internal.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.serviceregistry.node.testkit.ParserFuzzer;
import io.serviceregistry.proto.v1.Rule;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Verifies that any text is either rejected or parsed into an access rule that survives a print and parse round trip. */
class RulesFuzzTest {
    @ParameterizedTest
    @ValueSource(strings = {"register, Discover:shop/pay*", "operate:payments", "admin", "lock,kv-read:shop/config/a*"})
    void rules(String good) {
        ParserFuzzer.text(getClass(), good, IllegalArgumentException.class, text -> {
            Rule rule = Rules.parse(text);
            assertThatCode(() -> assertThat(Rules.parse(Rules.format(rule))).isEqualTo(rule))
                    .doesNotThrowAnyException();
        });
    }
}
