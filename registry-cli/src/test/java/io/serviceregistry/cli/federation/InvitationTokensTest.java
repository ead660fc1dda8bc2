package io.serviceregistry.cli.federation;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.client.Grant;
import io.serviceregistry.client.GrantRequest;
import io.serviceregistry.client.Rule;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class InvitationTokensTest {
    private static final List<Rule> RULES = List.of(Rule.parse("discover:shop/*"));

    private final InvitationTokens tokens = new InvitationTokens(
            "east",
            List.of(
                    new Grant("token:federation-east.9", RULES, "", 5_000),
                    new Grant("token:federation-east.10", RULES, "", 0),
                    new Grant("token:federation-east.2.77", RULES, "", 0),
                    new Grant("token:federation-north.50", RULES, "", 0)));

    @Test
    void numbersTheTokensOfEachImporter() {
        assertThat(tokens.generate().who()).isEqualTo("token:federation-east.11");
        assertThat(new InvitationTokens("south", List.of()).generate().who()).isEqualTo("token:federation-south.1");
    }

    @Test
    void neverExtendsTheLifeOfAnEarlierToken() {
        assertThat(tokens.expireAfter(Duration.ofHours(1), 1_000))
                .containsExactly(
                        GrantRequest.of("token:federation-east.10", RULES).withExpiresAfter(Duration.ofHours(1)));
    }

    @Test
    void anOverlapOfZeroDoesNotMeanForever() {
        assertThat(tokens.expireAfter(Duration.ZERO, 1_000))
                .extracting(GrantRequest::expiresAfter)
                .containsExactly(Duration.ofMillis(1), Duration.ofMillis(1));
    }
}
