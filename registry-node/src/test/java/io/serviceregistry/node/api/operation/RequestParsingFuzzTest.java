package io.serviceregistry.node.api.operation;

import static io.serviceregistry.node.testkit.ErrorConditions.errorCode;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.validation.ParsedEndpoint;
import io.serviceregistry.node.api.validation.SelectorParser;
import io.serviceregistry.node.testkit.ParserFuzzer;
import org.junit.jupiter.api.Test;

/** Fuzzes the parsers of selectors, endpoints and page tokens, which must accept their input or throw a validation error. */
class RequestParsingFuzzTest {
    @Test
    void selectors() {
        ParserFuzzer.text(
                getClass(),
                "zone in (eu-1, eu-2), !canary, version notin (1), tier=gold, metadata.zone!=blue",
                FieldValidationException.class,
                text -> SelectorParser.parse("selector", text));
    }

    @Test
    void endpoints() {
        ParserFuzzer.text(
                getClass(),
                "https://pay_1.example:8443/a%20b?c=d#e",
                FieldValidationException.class,
                text -> ParsedEndpoint.check("uri", text));
        ParserFuzzer.text(
                getClass(),
                "grpc://[2001:db8::7]:9000",
                FieldValidationException.class,
                text -> ParsedEndpoint.check("uri", text));
    }

    @Test
    void aMutatedPageTokenKeepsItsPositionOrIsRejected() {
        PageTokenCodec tokens = PageTokenCodec.ofServices("test", "default");

        ParserFuzzer.text(
                getClass(),
                tokens.after("payments"),
                errorCode(ErrorCode.INVALID_PAGE_TOKEN),
                text -> assertThat(tokens.decode(text)).isEqualTo("payments"));
    }
}
