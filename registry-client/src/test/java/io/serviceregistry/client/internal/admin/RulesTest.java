package io.serviceregistry.client.internal.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RulesTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "Register, DISCOVER : payments|discover,register:default/payments",
                "discover:*|discover:default/*",
                "operate:shop/pay*|operate:shop/pay*",
                "Inspect,discover:shop/*|discover,inspect:shop/*",
                "KV_WRITE,kv-read:default/config/a:b/*|kv-read,kv-write:default/config/a:b/*",
                "lock:nightly|lock:default/nightly",
                "admin|admin:*/*"
            })
    void parsesHandWrittenAndPrintedRules(String written, String printed) {
        assertThat(Rules.format(Rules.parse(written))).isEqualTo(printed);
        assertThat(Rules.parse(written)).isEqualTo(Rules.parse(printed));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "discover",
                "admin,register",
                "discover:",
                ":a",
                "read:a",
                "unrecognized:a",
                "unspecified:a",
                "discover:/a",
                "discover:a/b/c",
                "discover,lock:a/b/c",
                "kv-read:shop/"
            })
    void rejectsMalformedRules(String written) {
        assertThatThrownBy(() -> Rules.parse(written)).hasMessageContaining("expected");
    }
}
