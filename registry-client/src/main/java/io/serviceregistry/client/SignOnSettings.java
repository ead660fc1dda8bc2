package io.serviceregistry.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node's settings for single sign-on, and the cluster to which they belong.
 *
 * @param header the responding node and the id of its cluster
 * @param foundingId the bootstrap id, which distinguishes clusters that have the same id, or 0 if the node does not know it
 * @param provider the identity provider, or null if the node has no single sign-on
 */
public record SignOnSettings(
        AnswerHeader header, long foundingId, @Nullable Provider provider) {

    /**
     * An OpenID Connect provider, and the public client with which a command-line program signs in there.
     *
     * @param issuer the URL of the provider, which is the {@code iss} claim of its JWTs
     * @param audience the {@code aud} claim that the nodes require
     * @param clientId the client for the device authorization grant (RFC 8628)
     * @param scopes the scopes to request, including {@code openid}
     * @param parameters additional parameters of the authorization request, each as {@code name=value}
     */
    public record Provider(
            String issuer, String audience, String clientId, List<String> scopes, List<String> parameters) {
        public Provider {
            scopes = List.copyOf(scopes);
            parameters = List.copyOf(parameters);
        }
    }
}
