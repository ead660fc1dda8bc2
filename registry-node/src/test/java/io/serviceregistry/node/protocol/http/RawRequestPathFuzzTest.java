package io.serviceregistry.node.protocol.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.ParserFuzzer;
import io.serviceregistry.node.testkit.ParserFuzzer.NeverThrown;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fuzzes the escaping that is applied to a request target before Armeria parses it. */
class RawRequestPathFuzzTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "/v1/services/a;b/..%2e%FF/%2E./.%2F.;/.?c=..",
                "/v1/kv/a\\.\\..%5C.",
                "/v1/agent/check/pass/a?note=100%;..#%0A"
            })
    void escapedPathHasNoDotSegmentsOrSemicolons(String good) {
        ParserFuzzer.text(
                getClass(),
                good,
                NeverThrown.class,
                target -> assertThat(RawRequestPath.escape(target).split("\\?", 2)[0])
                        .doesNotContain(";")
                        .doesNotContainPattern("(?i)([/\\\\]|%2F|%5C)(\\.|%2E){1,2}([/\\\\]|%2F|%5C|%3B|$)"));
    }
}
