package io.serviceregistry.cli.output.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.proto.v1.GetDiagnosticsResponse;
import io.serviceregistry.proto.v1.Rule;
import io.serviceregistry.proto.v1.Verb;
import org.junit.jupiter.api.Test;

class MessageJsonTest {

    @Test
    void printsAMapAsAnObjectAndAnAbsentMessageAsNull() {
        var response =
                GetDiagnosticsResponse.newBuilder().putReports("a.txt", "text").build();
        assertThat(MessageJson.of(response).toString()).isEqualTo("{\"header\":null,\"reports\":{\"a.txt\":\"text\"}}");
    }

    @Test
    void printsEnumsAsWords() {
        var rule = Rule.newBuilder()
                .addVerbs(Verb.VERB_DISCOVER)
                .addVerbs(Verb.VERB_UNSPECIFIED)
                .addVerbsValue(99)
                .build();
        assertThat(MessageJson.of(rule).path("verbs").toString())
                .isEqualTo("[\"discover\",\"unrecognized\",\"unrecognized\"]");
    }
}
