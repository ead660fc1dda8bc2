package io.serviceregistry.cli.login;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.cli.login.ProviderException.Kind;
import io.serviceregistry.cli.time.CliClock;
import java.net.URI;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;

/** The device authorization grant (RFC 8628): the user confirms a code in any browser, while this class polls for the tokens. */
public final class DeviceFlow {
    private static final String ENDPOINT = "device_authorization_endpoint";

    /** The RFC's default polling interval, and the amount by which it grows if the provider asks for that. */
    private static final long INTERVAL_SECONDS = 5;

    /** Limits the wait if the provider states no lifetime for its code, or an implausible one. */
    private static final long MAX_WAIT_SECONDS = 3_600;

    private static final int VERIFIER_BYTES = 32;

    private final IdentityProvider provider;
    private final CliClock clock;
    private final RandomGenerator random;

    /** Creates a flow. {@code random} must be cryptographically secure. */
    public DeviceFlow(IdentityProvider provider, CliClock clock, RandomGenerator random) {
        this.provider = provider;
        this.clock = clock;
        this.random = random;
    }

    /** Passes the URL and the code for the user to {@code prompt}, and blocks until the user has signed in. */
    public TokenResponse run(BiConsumer<URI, String> prompt) throws ProviderException, InterruptedException {
        try {
            Map<String, String> grant = new HashMap<>();
            JsonNode started = start(grant);
            String userCode = started.path("user_code").asText("");
            String deviceCode = started.path("device_code").asText("");
            if (userCode.isEmpty() || deviceCode.isEmpty()) {
                throw new ProviderException(
                        Kind.MISCONFIGURED, "the identity provider's " + ENDPOINT + " sent no code");
            }
            String page =
                    started.hasNonNull("verification_uri_complete") ? "verification_uri_complete" : "verification_uri";
            prompt.accept(ProviderHttpClient.secureUrl(page, started.path(page).asText()), userCode);
            grant.put("grant_type", "urn:ietf:params:oauth:grant-type:device_code");
            grant.put("device_code", deviceCode);
            return poll(grant, started);
        } catch (ProviderException e) {
            throw withRemedy(e);
        }
    }

    /**
     * Requests the codes. PKCE is not defined for this flow, so it is used only if the provider demands it, as Keycloak does for a client
     * that requires it in the browser. The verifier is then added to {@code grant}.
     */
    private JsonNode start(Map<String, String> grant) throws ProviderException, InterruptedException {
        Map<String, String> form = new HashMap<>();
        for (String parameter : provider.settings().parameters()) {
            String[] parts = parameter.split("=", 2);
            form.put(parts[0], parts.length == 2 ? parts[1] : "");
        }
        form.put("scope", String.join(" ", provider.settings().scopes()));
        try {
            return provider.post(ENDPOINT, form);
        } catch (ProviderException e) {
            if (e.kind() != Kind.REJECTED || !e.reason().contains("code_challenge")) {
                throw e;
            }
        }
        byte[] secret = new byte[VERIFIER_BYTES];
        random.nextBytes(secret);
        String verifier = base64Url(secret);
        grant.put("code_verifier", verifier);
        form.put("code_challenge", base64Url(sha256(verifier)));
        form.put("code_challenge_method", "S256");
        return provider.post(ENDPOINT, form);
    }

    private TokenResponse poll(Map<String, String> grant, JsonNode started)
            throws ProviderException, InterruptedException {
        long waitSeconds = Math.min(started.path("expires_in").asLong(MAX_WAIT_SECONDS), MAX_WAIT_SECONDS);
        long intervalSeconds = Math.max(1, Math.min(started.path("interval").asLong(INTERVAL_SECONDS), waitSeconds));
        long startedNanos = clock.monotonicNanos();
        while (true) {
            clock.sleep(Duration.ofSeconds(intervalSeconds));
            try {
                return provider.requestTokens(grant);
            } catch (ProviderException e) {
                boolean expired =
                        Duration.ofNanos(clock.monotonicNanos() - startedNanos).toSeconds() >= waitSeconds;
                boolean slowDown = e.error().equals("slow_down");
                if (slowDown || e.error().equals("authorization_pending")) {
                    if (expired) {
                        throw new ProviderException(
                                Kind.REJECTED, "expired_token", "the code was not confirmed in time");
                    }
                } else if (e.kind() != Kind.UNAVAILABLE || expired) {
                    throw e;
                }
                intervalSeconds += slowDown || e.kind() == Kind.UNAVAILABLE ? INTERVAL_SECONDS : 0;
            }
        }
    }

    private ProviderException withRemedy(ProviderException failure) {
        String client = provider.settings().clientId();
        return switch (failure.error()) {
            case "invalid_client", "unauthorized_client", "unsupported_grant_type" ->
                failure.withRemedy(client + " must be a public client that allows the device authorization grant;"
                        + " ui.oidc-cli-client-id selects another client");
            case "invalid_scope" ->
                failure.withRemedy("correct ui.oidc-scopes, or allow the scopes for the client " + client);
            case "invalid_request", "invalid_target", "invalid_resource" ->
                failure.withRemedy("check ui.oidc-parameters");
            case "access_denied", "authorization_declined" ->
                failure.withRemedy("the sign-in was declined, or the user is not assigned to the client " + client);
            case "expired_token" -> failure.withRemedy("run the command again for a new code");
            default -> failure;
        };
    }

    private static String base64Url(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private static byte[] sha256(String text) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(text.getBytes(US_ASCII));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e); // every JDK supports SHA-256
        }
    }
}
