package io.serviceregistry.cli.login;

import io.serviceregistry.cli.login.ProviderException.Kind;
import io.serviceregistry.cli.time.CliClock;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * One sign-in with the authorization code flow, PKCE and a loopback redirect (RFC 8252). The user opens {@link #page} in a browser on this
 * machine. Not thread-safe.
 */
public final class BrowserFlow implements AutoCloseable {
    /** Leaves time for a second factor, and ends a command whose user has closed the page. */
    private static final Duration MAX_WAIT = Duration.ofMinutes(10);

    private static final Duration TICK = Duration.ofMillis(500);

    private final IdentityProvider provider;
    private final CliClock clock;
    private final String state;
    private final String verifier;
    private final LoopbackRedirect redirect;

    /** Starts to listen for the redirect. {@code random} must be cryptographically secure. */
    public BrowserFlow(IdentityProvider provider, CliClock clock, RandomGenerator random) throws IOException {
        this.provider = provider;
        this.clock = clock;
        this.state = Pkce.newSecret(random);
        this.verifier = Pkce.newSecret(random);
        this.redirect = new LoopbackRedirect(state);
    }

    public String redirectUri() {
        return redirect.uri();
    }

    public URI page() throws ProviderException {
        Map<String, String> request = provider.authorizationParameters();
        request.putAll(Map.of("response_type", "code", "redirect_uri", redirectUri(), "state", state));
        request.putAll(Pkce.challenge(verifier));
        return provider.signInPage(request);
    }

    /** Returns true if the provider is known to reject {@link #page}, usually because the client lacks the redirect URI. */
    public boolean isRejected() throws ProviderException, InterruptedException {
        return !provider.hasSignInPage() || provider.rejects(page());
    }

    /** Blocks until the user has signed in. */
    public TokenResponse awaitTokens() throws ProviderException, InterruptedException {
        try {
            String code = codeOf(awaitRedirect());
            return provider.requestTokens(Map.of(
                    "grant_type",
                    "authorization_code",
                    "code",
                    code,
                    "redirect_uri",
                    redirectUri(),
                    "code_verifier",
                    verifier));
        } catch (ProviderException e) {
            throw provider.withRemedy(e, "the authorization code flow");
        }
    }

    @Override
    public void close() {
        redirect.close();
    }

    private Map<String, String> awaitRedirect() throws ProviderException, InterruptedException {
        long startedNanos = clock.monotonicNanos();
        while (clock.monotonicNanos() - startedNanos < MAX_WAIT.toNanos()) {
            Optional<Map<String, String>> response = redirect.poll(TICK);
            if (response.isPresent()) {
                return response.get();
            }
        }
        throw new ProviderException(
                Kind.REJECTED, "the sign-in was not completed within " + MAX_WAIT.toMinutes() + " minutes");
    }

    /** Checks the issuer (RFC 9207), so that the code of another provider is not sent to this one. */
    private String codeOf(Map<String, String> response) throws ProviderException {
        String issuer = provider.settings().getIssuer();
        if (!response.getOrDefault("iss", issuer).equals(issuer)) {
            throw new ProviderException(
                    Kind.MISCONFIGURED,
                    "the response is from " + response.get("iss") + ", but the nodes expect " + issuer + " ("
                            + IdentityProvider.ISSUER_SETTING + ')');
        }
        String error = response.get("error");
        if (error != null) {
            throw ProviderException.ofResponse(error, response.getOrDefault("error_description", ""), false);
        }
        String code = response.get("code");
        if (code == null) {
            throw new ProviderException(Kind.MISCONFIGURED, "the identity provider's redirect has no code");
        }
        return code;
    }
}
