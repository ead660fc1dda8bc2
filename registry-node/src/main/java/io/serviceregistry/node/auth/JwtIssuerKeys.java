package io.serviceregistry.node.auth;

import com.nimbusds.jose.jwk.JWK;
import io.serviceregistry.node.config.section.JwtConfig;
import io.serviceregistry.node.config.value.MessageEscaper;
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
 * The public keys of one issuer of JWTs. One thread fetches them in the background, so that no call waits for the issuer. The last
 * keys stay in use while the issuer is unreachable.
 */
public final class JwtIssuerKeys {
    private static final Logger LOG = LoggerFactory.getLogger(JwtIssuerKeys.class);

    private final JwtConfig config;
    private final JwtKeySource source;
    private final KeyFetchSchedule schedule;
    private volatile Optional<JwtKeySet> keys = Optional.empty();
    private String lastFailure = "";

    JwtIssuerKeys(JwtConfig config, Clock clock) throws StartException {
        this.config = config;
        this.source = new JwtKeySource(config, clock);
        this.schedule = new KeyFetchSchedule(clock);
        try {
            source.checkFiles();
        } catch (IOException e) {
            throw new StartException(ExitCode.CONFIG, String.valueOf(e.getMessage()));
        }
        if (config.hasKeysFile()) {
            try {
                fetch();
            } catch (IOException | ParseException | RuntimeException e) {
                throw new StartException(ExitCode.CONFIG, errorMessage(e));
            }
        }
    }

    /** Called once a second. Reads a file every time, and a URL according to the {@link KeyFetchSchedule}. Blocks. */
    public void reload() {
        if (!config.hasKeysFile() && !schedule.isDue()) {
            return;
        }
        try {
            fetch();
            lastFailure = "";
        } catch (IOException | ParseException | RuntimeException e) {
            schedule.failed();
            if (!lastFailure.equals(errorMessage(e))) {
                lastFailure = errorMessage(e);
                LOG.warn("{}; keeping the previous keys", lastFailure);
            }
        }
    }

    JwtConfig config() {
        return config;
    }

    /** Returns the issuer's public keys, or empty until the first successful fetch. */
    Optional<List<JWK>> current() {
        return keys.map(JwtKeySet::keys);
    }

    /** Records a JWT that no current key has signed. Returns true if the issuer may have a newer key. */
    boolean onUnknownKey(@Nullable String keyId) {
        return schedule.onUnknownKey(TokenFormat.hash(Objects.requireNonNullElse(keyId, "")));
    }

    private void fetch() throws IOException, ParseException {
        schedule.started();
        JwtKeySet fetched = JwtKeySet.parse(source.read());
        boolean changed = !keys.equals(Optional.of(fetched));
        if (changed) {
            keys = Optional.of(fetched);
            LOG.info(
                    "Loaded {} public keys of the JWT issuer from {}",
                    fetched.keys().size(),
                    config.setting(JwtConfig.KEYS));
            if (!fetched.skipped().isEmpty()) {
                LOG.warn(
                        "Skipped unusable keys in {}: {}",
                        config.setting(JwtConfig.KEYS),
                        String.join(", ", fetched.skipped()));
            }
        }
        schedule.succeeded(changed);
    }

    private String errorMessage(Exception e) {
        String location = config.keys().toString().split("\\?", 2)[0]; // a query may contain a secret
        String hint = e instanceof SSLHandshakeException ? "; check " + config.setting(JwtConfig.KEYS_CA) : "";
        return MessageEscaper.escapeMessage(
                config.setting(JwtConfig.KEYS) + ": " + location + " did not return a JWK set (" + e + hint + ')');
    }
}
