package io.serviceregistry.cli.text;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.internal.ShellQuoting;
import org.junit.jupiter.api.Test;

class ShellQuotingTest {
    @Test
    void quotesOnlyTextWithSpecialCharacters() {
        assertThat(ShellQuoting.quoteIfNeeded("trial/Büro-1")).isEqualTo("trial/Büro-1");
        assertThat(ShellQuoting.quoteIfNeeded("trial/Jörg's cluster")).isEqualTo("'trial/Jörg'\\''s cluster'");
        assertThat(ShellQuoting.quoteIfNeeded("$HOME")).isEqualTo("'$HOME'");
    }
}
