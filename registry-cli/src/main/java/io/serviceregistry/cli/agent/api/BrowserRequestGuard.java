package io.serviceregistry.cli.agent.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.handler.codec.http.HttpHeaders;
import java.security.MessageDigest;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Allows local programs to use the agent's API, and rejects requests from web pages in a local browser.
 *
 * <p>A page that uses DNS rebinding to reach 127.0.0.1 sends its own name as {@code Host}. Any other page is identified by {@code Origin}
 * or {@code Sec-Fetch-Site}, which scripts cannot remove. A browser too old for {@code Sec-Fetch-Site} can send a GET, but the page cannot
 * read the response. Changes need PUT or DELETE, which require a CORS preflight.
 */
public final class BrowserRequestGuard {
    private final AgentListenAddresses addresses;
    private final @Nullable String token;

    BrowserRequestGuard(AgentListenAddresses addresses, @Nullable String token) {
        this.addresses = addresses;
        this.token = token;
    }

    /** Returns why a request may come from a web page, or empty if it does not. */
    public static Optional<String> findBrowserEvidence(AgentListenAddresses addresses, HttpHeaders headers) {
        return new BrowserRequestGuard(addresses, null)
                .findRejection(headers)
                .map(rejection -> rejection.body().path("message").asText());
    }

    Optional<AgentResponse> findRejection(HttpHeaders headers) {
        // Browsers always send Host. HTTP/1.0 clients need not, and HAProxy's health checks do not.
        if (headers.contains("Host") && !addresses.isOwnHost(String.join(",", headers.getAll("Host")))) {
            return Optional.of(AgentResponse.error(
                    403, "FOREIGN_HOST", "Host must be 127.0.0.1 or localhost, or be allowed with --allow-host"));
        }
        if (headers.contains("Origin") || !headers.get("Sec-Fetch-Site", "none").equals("none")) {
            return Optional.of(AgentResponse.error(403, "WEB_PAGE", "web pages cannot use the agent"));
        }
        String presented = headers.get("Authorization", "").replaceFirst("(?i)^Bearer +", "");
        if (token != null && !MessageDigest.isEqual(presented.getBytes(UTF_8), token.getBytes(UTF_8))) {
            return Optional.of(AgentResponse.error(
                    401, "UNAUTHENTICATED", "send the token of --api-token-file as Authorization: Bearer"));
        }
        return Optional.empty();
    }
}
