package io.serviceregistry.node.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.Fuzz;
import org.junit.jupiter.api.Test;

/** Fuzzes the parsers of selectors, endpoints and page tokens, which must accept their input or throw a validation error. */
class RequestTextsFuzzTest {
    @Test
    void selectors() {
        Fuzz.text(
                getClass(),
                "zone in (eu-1, eu-2), !canary, version notin (1), tier=gold, metadata.zone!=blue",
                InvalidFieldException.class,
                text -> SelectorText.read("selector", text));
    }

    @Test
    void endpoints() {
        Fuzz.text(
                getClass(),
                "https://pay_1.example:8443/a%20b?c=d#e",
                InvalidFieldException.class,
                text -> EndpointUri.check("uri", text));
        Fuzz.text(
                getClass(),
                "grpc://[2001:db8::7]:9000",
                InvalidFieldException.class,
                text -> EndpointUri.check("uri", text));
    }

    @Test
    void aPageTokenLeadsToItsOwnPlaceOrToNone() {
        PageTokens tokens = PageTokens.ofServices("test", "default");

        Fuzz.text(
                getClass(),
                tokens.after("payments"),
                InvalidPageTokenException.class,
                text -> assertThat(tokens.read(text)).isEqualTo("payments"));
    }
}
