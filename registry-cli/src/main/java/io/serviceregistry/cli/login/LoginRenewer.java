package io.serviceregistry.cli.login;

import io.serviceregistry.cli.login.ProviderException.Kind;
import io.serviceregistry.cli.time.CliClock;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Keeps the token of a login valid while a command runs. All commands of a user share the login's file: the one that gets its lock first
 * renews the token, and the others read the result.
 *
 * <p>{@link #token} and {@link #stop} are thread-safe and do not block. Only one thread at a time may call the other methods.
 */
public final class LoginRenewer {
    /** Polling, unlike one long sleep, notices a new login and the end of a laptop's standby. */
    private static final Duration TICK = Duration.ofMillis(500);

    private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

    private final LoginFile file;
    private final CliClock clock;
    private final Duration timeout;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private volatile LoginTokens tokens;

    /** Creates a renewer. {@code timeout} limits each request to the provider. */
    public LoginRenewer(LoginFile file, Login login, CliClock clock, Duration timeout) {
        this.file = file;
        this.tokens = login.tokens();
        this.clock = clock;
        this.timeout = timeout;
    }

    public String token() {
        return tokens.jwt();
    }

    public boolean isExpired() {
        return tokens.isExpired(clock.now());
    }

    public boolean isRenewable() {
        return tokens.isRenewable();
    }

    /** Renews the token if that is due. Returns the reason if it is due but was not renewed; the token may still be valid then. */
    public Optional<String> renewIfDue() throws InterruptedException {
        try {
            if (reload().isPresent() && tokens.needsRenewal(clock.now())) {
                try (LoginFile.Lock lock = file.lock(clock)) {
                    Optional<Login> login = reload();
                    if (login.isPresent() && tokens.needsRenewal(clock.now())) {
                        renew(login.get(), lock);
                    }
                }
            }
        } catch (ProviderException e) {
            return Optional.of(e.reason());
        } catch (IOException e) {
            return Optional.of("cannot update " + file.path() + ": " + e.getMessage());
        }
        return tokens.isRenewable() || clock.now().isBefore(tokens.renewAt())
                ? Optional.empty()
                : Optional.of(tokens.notRenewableReason());
    }

    /**
     * Renews the token until {@link #stop} is called, and passes each new problem to {@code report}.
     *
     * @param known the result of the previous {@link #renewIfDue}
     */
    public void keepRenewing(Optional<String> known, Consumer<String> report) {
        Optional<String> previous = known;
        try {
            while (!stopped.await(
                    (previous.isPresent() && isRenewable() ? RETRY_DELAY : TICK).toMillis(), TimeUnit.MILLISECONDS)) {
                Optional<String> problem = renewIfDue();
                if (!problem.equals(previous)) {
                    problem.ifPresent(report);
                }
                previous = problem;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    public void stop() {
        stopped.countDown();
    }

    private Optional<Login> reload() throws IOException {
        Optional<Login> login = file.read();
        tokens = login.map(Login::tokens).orElse(tokens.notRenewable("you have logged out"));
        return login;
    }

    /** Delays the exit of the JVM until the result is stored, because the provider may invalidate the previous refresh token. */
    private void renew(Login login, LoginFile.Lock lock) throws ProviderException, IOException, InterruptedException {
        IdentityProvider provider = IdentityProvider.discover(login.provider(), login.providerCa(), timeout);
        CountDownLatch stored = new CountDownLatch(1);
        Thread hook = new Thread(() -> awaitQuietly(stored), "store-login");
        try {
            Runtime.getRuntime().addShutdownHook(hook);
        } catch (IllegalStateException e) {
            return; // the JVM is already exiting
        }
        try {
            lock.write(login); // on a full disk, fails before the refresh token is spent
            LoginTokens renewed = refresh(provider, login.tokens());
            lock.write(login.withTokens(renewed));
            tokens = renewed;
        } finally {
            stored.countDown();
            try {
                Runtime.getRuntime().removeShutdownHook(hook);
            } catch (IllegalStateException ignored) {
                // The hook is running, and returns now.
            }
        }
    }

    /** Returns tokens without a refresh token if that must not be used again: the provider has rejected it, or may have replaced it. */
    private LoginTokens refresh(IdentityProvider provider, LoginTokens old)
            throws ProviderException, InterruptedException {
        TokenResponse response;
        try {
            response = provider.refresh(old.refreshToken());
        } catch (ProviderException e) {
            // Dex and Entra ID report the end of a session with other codes. Those are retried while the JWT is valid.
            if (e.kind() == Kind.REJECTED && (e.error().equals("invalid_grant") || old.isExpired(clock.now()))) {
                return old.notRenewable(e.reason());
            }
            throw e;
        }
        try {
            return response.tokens(clock.now(), old.refreshToken());
        } catch (ProviderException e) {
            return old.notRenewable(e.reason());
        }
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
