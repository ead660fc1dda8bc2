package io.serviceregistry.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.Fuzz;
import io.serviceregistry.node.testkit.Fuzz.NoRefusal;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fuzzes the escaping that is applied to a request target before Armeria parses it. */
class RawTargetsFuzzTest {
    @ParameterizedTest
    @ValueSource(strings = {"/v1/services/a;b/..%2e%FF/%2E./?c=..", "/v1/agent/check/pass/a?note=100%;..#%0A"})
    void noStepAlongThePathIsLeft(String good) {
        Fuzz.text(
                getClass(),
                good,
                NoRefusal.class,
                target -> assertThat(RawPath.guarded(target).split("\\?", 2)[0])
                        .doesNotContain(";")
                        .doesNotContainPattern("(\\.|%2[Ee]){2}"));
    }
}
