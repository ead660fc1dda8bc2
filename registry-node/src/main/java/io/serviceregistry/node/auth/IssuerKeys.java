package io.serviceregistry.node.auth;

import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import io.serviceregistry.node.config.JwtConfig;
import io.serviceregistry.node.config.Quoted;
import io.serviceregistry.node.config.TextFile;
import io.serviceregistry.node.fault.ExitCode;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.time.Clock;
import java.io.IOException;
import java.nio.file.Path;
import java.text.ParseException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The public keys of the issuer of JWTs. One thread fetches them in the background, so that no call waits for the issuer; while the
 * issuer is away the last keys hold.
 */
public final class IssuerKeys {
    private static final Logger LOG = LoggerFactory.getLogger(IssuerKeys.class);
    private static final long FETCH_EVERY_NANOS = Duration.ofMinutes(5).toNanos();
    private static final long FRESH_NANOS = Duration.ofSeconds(5).toNanos();
    private static final int TIMEOUT_MILLIS = 5_000;
    private static final int MAX_BYTES = 1 << 20;

    private final JwtConfig config;
    private final Clock clock;
    private volatile Optional<List<JWK>> keys = Optional.empty();
    private volatile boolean wanted = true;
    private volatile long fetchedAtNanos;
    private boolean failing;

    IssuerKeys(JwtConfig config, Clock clock) throws StartException {
        this.config = config;
        this.clock = clock;
        if (config.keysAreAFile()) {
            try {
                fetch();
            } catch (IOException | ParseException | RuntimeException e) {
                throw new StartException(ExitCode.CONFIG, why(e));
            }
        }
    }

    /** Once a second. Reads a file each time; asks an issuer every five minutes, and after a key was missed. Blocks. */
    public void reload() {
        if (!config.keysAreAFile()
                && !wanted
                && !failing
                && clock.monotonicNanos() - fetchedAtNanos < FETCH_EVERY_NANOS) {
            return;
        }
        try {
            fetch();
            failing = false;
        } catch (IOException | ParseException | RuntimeException e) {
            if (!failing) {
                LOG.warn("{}; the keys stay as they are", why(e));
            }
            failing = true;
        }
    }

    /** Empty until the issuer has answered once. */
    Optional<List<JWK>> current() {
        return keys;
    }

    /** A JWT names a key that is not here; true when the keys are old enough for the issuer to have a new one. */
    boolean missed() {
        wanted = true;
        return clock.monotonicNanos() - fetchedAtNanos > FRESH_NANOS;
    }

    private void fetch() throws IOException, ParseException {
        wanted = false;
        // HttpURLConnection follows no redirect to another scheme, so https stays https.
        JWKSet set = config.keysAreAFile()
                ? JWKSet.parse(TextFile.read(Path.of(config.keys())))
                : JWKSet.load(config.keys().toURL(), TIMEOUT_MILLIS, TIMEOUT_MILLIS, MAX_BYTES);
        Optional<List<JWK>> fetched = Optional.of(set.toPublicJWKSet().getKeys());
        if (!fetched.equals(keys)) {
            keys = fetched;
            LOG.info("The issuer of JWTs has {} public keys", fetched.get().size());
        }
        fetchedAtNanos = clock.monotonicNanos();
    }

    private String why(Exception e) {
        return Quoted.message(JwtConfig.KEYS + ": " + config.keys() + " gives no JWK set (" + e + ')');
    }
}
