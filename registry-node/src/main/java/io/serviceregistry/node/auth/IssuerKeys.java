package io.serviceregistry.node.auth;

import com.nimbusds.jose.jwk.JWK;
import io.serviceregistry.node.config.JwtConfig;
import io.serviceregistry.node.config.Quoted;
import io.serviceregistry.node.fault.ExitCode;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.time.Clock;
import java.io.IOException;
import java.text.ParseException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The public keys of the issuer of JWTs. One thread fetches them in the background, so that no call waits for the issuer. The last
 * keys stay in use while the issuer is unreachable.
 */
public final class IssuerKeys {
    private static final Logger LOG = LoggerFactory.getLogger(IssuerKeys.class);

    private final JwtConfig config;
    private final KeySource source;
    private final FetchSchedule schedule;
    private volatile Optional<KeySet> keys = Optional.empty();
    private String lastFailure = "";

    IssuerKeys(JwtConfig config, Clock clock) throws StartException {
        this.config = config;
        this.source = new KeySource(config, clock);
        this.schedule = new FetchSchedule(clock);
        try {
            source.checkFiles();
        } catch (IOException e) {
            throw new StartException(ExitCode.CONFIG, String.valueOf(e.getMessage()));
        }
        if (config.keysAreAFile()) {
            try {
                fetch();
            } catch (IOException | ParseException | RuntimeException e) {
                throw new StartException(ExitCode.CONFIG, why(e));
            }
        }
    }

    /** Called once a second. Reads a file every time, and a URL according to the {@link FetchSchedule}. Blocks. */
    public void reload() {
        if (!config.keysAreAFile() && !schedule.isDue()) {
            return;
        }
        try {
            fetch();
            lastFailure = "";
        } catch (IOException | ParseException | RuntimeException e) {
            schedule.failed();
            if (!lastFailure.equals(why(e))) {
                lastFailure = why(e);
                LOG.warn("{}; keeping the previous keys", lastFailure);
            }
        }
    }

    /** Returns the issuer's public keys, or empty until the first successful fetch. */
    Optional<List<JWK>> current() {
        return keys.map(KeySet::keys);
    }

    /** Records a JWT that no current key has signed. Returns true if the issuer may have a newer key. */
    boolean missed(@Nullable String keyId) {
        return schedule.missed(TokenText.hash(Objects.requireNonNullElse(keyId, "")));
    }

    private void fetch() throws IOException, ParseException {
        schedule.started();
        KeySet fetched = KeySet.parse(source.read());
        boolean changed = !keys.equals(Optional.of(fetched));
        if (changed) {
            keys = Optional.of(fetched);
            LOG.info("Loaded {} public keys of the JWT issuer", fetched.keys().size());
            if (!fetched.skipped().isEmpty()) {
                LOG.warn("Skipped unusable keys in {}: {}", JwtConfig.KEYS, String.join(", ", fetched.skipped()));
            }
        }
        schedule.succeeded(changed);
    }

    private String why(Exception e) {
        String location = config.keys().toString().split("\\?", 2)[0]; // a query may contain a secret
        String hint = e instanceof SSLHandshakeException ? "; check " + JwtConfig.KEYS_CA : "";
        return Quoted.message(JwtConfig.KEYS + ": " + location + " did not return a JWK set (" + e + hint + ')');
    }
}
