package io.serviceregistry.cli.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonProcessingException;
import org.junit.jupiter.api.Test;

class ConsulJsonTest {
    @Test
    void rejectsTooManyTokensAndNamesTheCause() {
        String dense = "[" + "0,".repeat(ConsulJson.MAX_TOKENS) + "0]";

        assertThat(ConsulJson.isTooLarge(dense)).isTrue();
        assertThatThrownBy(() -> ConsulJson.READER.readTree(dense))
                .isInstanceOfSatisfying(
                        JsonProcessingException.class,
                        e -> assertThat(ConsulJson.describe(e)).contains("names, values and brackets"));
    }

    @Test
    void acceptsALongTextWithFewerTokens() {
        assertThat(ConsulJson.isTooLarge("[" + "\"service\",".repeat(ConsulJson.MAX_TOKENS / 8) + "0]"))
                .isFalse();
    }
}
