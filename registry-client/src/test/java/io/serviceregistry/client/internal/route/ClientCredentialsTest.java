package io.serviceregistry.client.internal.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.client.internal.channel.BearerToken;
import io.serviceregistry.client.internal.tls.ClientTlsFiles;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests which token a home receives if a redirect requires TLS. */
class ClientCredentialsTest {

    private final BearerToken general = BearerToken.of(() -> "general");
    private final BearerToken special = BearerToken.of(() -> "special");

    @Test
    void aRedirectDoesNotReleaseTheTokenOfAPlaintextClient() {
        var credentials = new ClientCredentials(null, general, Map.of(), Map.of("west", special));
        assertThat(credentials.forHome("north", true).tls()).isNotNull();
        assertThat(credentials.forHome("north", true).token()).isNull();
        assertThat(credentials.forHome("north", false).token()).isSameAs(general);
        assertThat(credentials.forHome("west", true).token()).isSameAs(special);
    }

    @Test
    void aClientWithTlsSettingsSendsItsToken() {
        var credentials = new ClientCredentials(ClientTlsFiles.NONE, general, Map.of(), Map.of());
        assertThat(credentials.forHome("north", true).token()).isSameAs(general);
    }
}
