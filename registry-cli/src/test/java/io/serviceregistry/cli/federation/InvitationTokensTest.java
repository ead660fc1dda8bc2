package io.serviceregistry.cli.federation;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.proto.v1.Grant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class InvitationTokensTest {
    private static final List<Grant> GRANTS = Stream.of("east.9", "east.10", "east.2.77", "north.50")
            .map(name -> Grant.newBuilder().setWho("token:federation-" + name).build())
            .toList();

    @Test
    void anInvitationRotatesTheNewestTokenOfItsImporter() {
        assertThat(InvitationTokens.generate("east", InvitationTokens.of("east", GRANTS))
                        .who())
                .isEqualTo("token:federation-east.10");
    }

    @Test
    void theFirstInvitationHasTheNumberOne() {
        assertThat(InvitationTokens.generate("south", InvitationTokens.of("south", GRANTS))
                        .who())
                .isEqualTo("token:federation-south.1");
    }
}
