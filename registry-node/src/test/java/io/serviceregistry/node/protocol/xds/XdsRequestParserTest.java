package io.serviceregistry.node.protocol.xds;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class XdsRequestParserTest {
    private final XdsRequestParser parser = new XdsRequestParser();

    @Test
    void theNamesOfAnAcknowledgementAreDecodedOnlyIfTheyHaveChanged() {
        assertThat(parse("", "").repeatsNames()).isFalse();
        assertThat(parse("'a', 'b'", "").names()).containsOnly("a", "b");

        XdsRequest acknowledgement = parse("'a', 'b'", "1");
        assertThat(acknowledgement.repeatsNames()).isTrue();
        assertThat(acknowledgement.nonce()).isEqualTo("1");

        assertThat(parse("'c', 'b'", "1").names()).containsOnly("b", "c");
        assertThat(parse("'c', 'd'", "1").names()).containsOnly("c", "d");
        assertThat(parse("", "1").repeatsNames()).isFalse();
    }

    private XdsRequest parse(String names, String nonce) {
        String json = "{'type_url': '%s', 'version_info': '%s', 'resource_names': [%s], 'response_nonce': '%s'}"
                .formatted(TestXdsClient.EDS, nonce, names, nonce);
        return parser.parse(new XdsMessageReader(EnvoySchema.request(json.replace('\'', '"'))));
    }
}
