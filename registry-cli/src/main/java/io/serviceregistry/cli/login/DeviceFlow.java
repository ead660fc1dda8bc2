package io.serviceregistry.cli.login;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.cli.login.ProviderException.Kind;
import io.serviceregistry.cli.time.CliClock;
import java.net.URI;
import java.time.Duration;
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
            throw provider.withRemedy(e, "the device authorization grant");
        }
    }

    /**
     * Requests the codes. PKCE is not defined for this flow, so it is used only if the provider demands it, as Keycloak does for a client
     * that requires it in the browser. The verifier is then added to {@code grant}.
     */
    private JsonNode start(Map<String, String> grant) throws ProviderException, InterruptedException {
        Map<String, String> form = provider.authorizationParameters();
        try {
            return provider.post(ENDPOINT, form);
        } catch (ProviderException e) {
            if (e.kind() != Kind.REJECTED || !e.reason().contains("code_challenge")) {
                throw e;
            }
        }
        String verifier = Pkce.newSecret(random);
        grant.put("code_verifier", verifier);
        form.putAll(Pkce.challenge(verifier));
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
}
