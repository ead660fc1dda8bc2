package io.serviceregistry.node.api.validation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.testkit.ParserFuzzer;
import io.serviceregistry.node.testkit.ParserFuzzer.NeverThrown;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests endpoint parsing with the same table of cases as the client's endpoint parser, which must follow the same rules. */
class ParsedEndpointTest {

    @ParameterizedTest
    @CsvFileSource(resources = "/endpoints.csv", delimiter = '|', numLinesToSkip = 2)
    void parsesTheSharedTestCases(String address, String scheme, @Nullable String host, Integer port) {
        if (host == null) {
            assertThat(ParsedEndpoint.parse(address)).isEmpty();
            assertThatThrownBy(() -> ParsedEndpoint.check("uri", address)).isInstanceOf(FieldValidationException.class);
        } else {
            assertThat(ParsedEndpoint.of(address)).isEqualTo(new ParsedEndpoint(scheme, host, port));
            assertThat(ParsedEndpoint.check("uri", address)).isEqualTo(address);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://host:80\n", "http://host:80/a b", "http://host:80/\u00fc"})
    void rejectsWhitespaceAndNonAsciiCharacters(String address) {
        assertThat(ParsedEndpoint.isValid(address)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://my_host-1.example:8080", "tcp://10.0.0.7:65535", "a://_:1"})
    void theFastPathAgreesWithTheGeneralParser(String good) {
        ParserFuzzer.text(
                getClass(),
                good,
                NeverThrown.class,
                text -> assertThat(ParsedEndpoint.parse(text)).isEqualTo(ParsedEndpoint.parseUri(text)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://[::1]:8080", "http://my_service:80"})
    void formatsHostAndPortAsInTheUri(String address) {
        assertThat("http://" + ParsedEndpoint.of(address).hostAndPort()).isEqualTo(address);
    }
}
