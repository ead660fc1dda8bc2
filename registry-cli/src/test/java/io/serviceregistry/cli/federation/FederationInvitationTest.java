package io.serviceregistry.cli.federation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.serviceregistry.cli.certs.CaBundle;
import io.serviceregistry.client.federation.RemoteLink;
import io.serviceregistry.client.internal.admin.Token;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class FederationInvitationTest {
    private static final String TOKEN = Token.generate("federation-east.1").text();
    private static final FederationInvitation WEST = new FederationInvitation(
            "west", List.of("w1:7401", "[2001:db8::1]:7401"), true, CaBundle.EMPTY, TOKEN, List.of("shop"));
    private static final String TEXT = WEST.json().toPrettyString();

    static Stream<String> copies() {
        return Stream.of(
                TEXT,
                WEST.json().toString(),
                "\uFEFF\r\n" + TEXT.replace("\n", "\r\n\r\n") + "\r\n",
                "Warning: copied too\n```json\n" + TEXT + "\n```\n$ ",
                TEXT.indent(4).replace(' ', '\u00a0'),
                WEST.json().toString().replaceAll("(.{20})", "$1\n  "),
                WEST.json().put("of_a_later_release", 1).toString());
    }

    @ParameterizedTest
    @MethodSource("copies")
    void survivesCopying(String text) {
        assertThat(FederationInvitation.parse(text)).isEqualTo(WEST);
    }

    static Stream<String> damagedCopies() {
        return Stream.of(
                "",
                TOKEN,
                TEXT + TEXT,
                TEXT.substring(0, TEXT.length() - 1),
                TEXT.replace('"' + TOKEN + '"', TOKEN),
                TEXT.replace("\"token\"", "\"tokn\""),
                WEST.json().put("federation_invitation", 2).toString(),
                WEST.json().put("tls", "no").toString(),
                TEXT.replace("[ ]", "[\"AAAA\"]"));
    }

    @ParameterizedTest
    @MethodSource("damagedCopies")
    void rejectsDamageWithoutQuotingTheToken(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> FederationInvitation.parse(text))
                .withMessageNotContaining("reg_");
    }

    @Test
    void keepsTheLocalSettingsOfAnExistingLink() {
        RemoteLink local = RemoteLink.of("alias", List.of("old:1"))
                .withHomeNamespaces(List.of("analytics"))
                .withPriority(3)
                .withMaxInstances(10);

        assertThat(WEST.applyTo(local))
                .isEqualTo(new RemoteLink(
                        "alias", WEST.addresses(), true, "", "", TOKEN, List.of("shop"), List.of("analytics"), 10, 3));
    }
}
