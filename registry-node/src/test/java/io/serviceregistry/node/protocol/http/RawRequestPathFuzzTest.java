package io.serviceregistry.node.protocol.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.ParserFuzzer;
import io.serviceregistry.node.testkit.ParserFuzzer.NeverThrown;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fuzzes the escaping that is applied to a request target before Armeria parses it. */
class RawRequestPathFuzzTest {
    @ParameterizedTest
    @ValueSource(strings = {"/v1/services/a;b/..%2e%FF/%2E./?c=..", "/v1/agent/check/pass/a?note=100%;..#%0A"})
    void escapedPathHasNoDoubleDotsOrSemicolons(String good) {
        ParserFuzzer.text(
                getClass(),
                good,
                NeverThrown.class,
                target -> assertThat(RawRequestPath.escape(target).split("\\?", 2)[0])
                        .doesNotContain(";")
                        .doesNotContainPattern("(\\.|%2[Ee]){2}"));
    }
}
