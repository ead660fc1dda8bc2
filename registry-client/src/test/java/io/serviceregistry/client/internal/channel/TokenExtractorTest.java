package io.serviceregistry.client.internal.channel;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.internal.TokenExtractor;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TokenExtractorTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "reg_a_1\r\n",
                "\"reg_a_1\"",
                "'reg_a_1'",
                "Bearer reg_a_1",
                "REGISTRY_TOKEN=reg_a_1",
                "token: reg_a_1 # of the shop",
                "# for the agent\r\nREGISTRY_ADDRESS=a:1\r\nexport REGISTRY_TOKEN=\"reg_a_1\"\r\n",
                "{\"name\":\"token\",\"token\":\"reg_a_1\",\"file\":null}",
                "{\n  \"access_token\": \"reg_a_1\",\n  \"token_type\": \"Bearer\"\n}"
            })
    void theTokenIsFoundInTheUsualWrappers(String text) {
        assertThat(TokenExtractor.findIn(text)).contains("reg_a_1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"c2VjcmV0cw==", "a=b", "TOKEN==", "eyJh.eyJi.c-_d"})
    void aBareTokenStaysAsItIs(String token) {
        assertThat(TokenExtractor.findIn(token)).contains(token);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "a b", "\"\"", "REGISTRY_TOKEN=", "A_TOKEN=a\nB_TOKEN=b", "{\"token\":null,\"file\":\"t\"}"})
    void aTextWithNoTokenOrSeveralIsRejected(String text) {
        assertThat(TokenExtractor.findIn(text)).isEmpty();
    }
}
