package io.serviceregistry.cli.command;

import io.serviceregistry.client.ClientTls;
import io.serviceregistry.client.RegistryClient;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Whom a client trusts, and what it shows.
 *
 * @param tls null for plaintext
 * @param tokenFile null without one
 * @param token the token itself, where no file has it
 */
record Credentials(
        @Nullable ClientTls tls,
        @Nullable Path tokenFile,
        @Nullable String token) {
    RegistryClient.Builder applyTo(RegistryClient.Builder client) {
        if (tls != null) {
            client.tls(tls);
        }
        if (tokenFile != null) {
            client.tokenFile(tokenFile);
        }
        String text = token;
        return text == null ? client : client.token(() -> text);
    }

    /** Without the token. */
    @Override
    public String toString() {
        return "Credentials[" + tls + ']';
    }
}
