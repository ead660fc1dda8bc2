package io.serviceregistry.node.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.config.value.HostPort;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the text of the header, which nodes of different releases exchange. */
class IdentityHeaderTest {
    private static final String TEXT = "hash 7 host:1 40,abc,2,7 0,def,3,9 1000 true 3,10,20,true true true";

    @Test
    void fieldsOfALaterReleaseAreIgnored() {
        IdentityHeader expected = new IdentityHeader(
                "hash",
                7,
                "host:1",
                new DirectoryVersion(40, "abc", 2, 7),
                new DirectoryVersion(0, "def", 3, 9),
                1000,
                true,
                new CommittedRange(3, 10, 20, true),
                true,
                true);

        assertThat(expected).hasToString(TEXT);
        assertThat(IdentityHeader.parse(TEXT + " more fields")).contains(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "hash 7 host:1 40,abc,2,7 - 1000 true - false",
                "hash seven host:1 40,abc,2,7 - 1000 true - false false",
                "hash 7 host:1 40,abc,2 - 1000 true - false false",
                "hash 7 host:1 40,abc,2,7 - 1000 true 3,10,20 false false"
            })
    void aMalformedHeaderCountsAsMissing(String text) {
        assertThat(IdentityHeader.parse(text)).isEmpty();
    }

    @Test
    void aHeaderOfMoreThan1024CharactersCountsAsMissing() {
        String longest = "x".repeat(1_024 - TEXT.length()) + TEXT;

        assertThat(IdentityHeader.parse(longest)).isPresent();
        assertThat(IdentityHeader.parse("x" + longest)).isEmpty();
    }

    @Test
    void anInvalidAddressIsNotQueried() {
        assertThat(IdentityHeader.parse(TEXT).orElseThrow().findAddress()).contains(new HostPort("host", 1));
        assertThat(IdentityHeader.parse(TEXT.replace("host:1", "host:port"))
                        .orElseThrow()
                        .findAddress())
                .isEmpty();
    }
}
