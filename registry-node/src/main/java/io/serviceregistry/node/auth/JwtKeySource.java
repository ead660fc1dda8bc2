package io.serviceregistry.node.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.serviceregistry.internal.file.InvalidTextException;
import io.serviceregistry.internal.file.TextFileReader;
import io.serviceregistry.node.config.section.JwtConfig;
import io.serviceregistry.node.net.tls.TrustedRoots;
import io.serviceregistry.node.time.Clock;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
import javax.net.ssl.HttpsURLConnection;

/**
 * Reads the issuer's JWK set from a file or a URL. Blocks.
 *
 * <p>The CA file and the token file are read for every request, because Kubernetes rotates both.
 */
record JwtKeySource(JwtConfig config, Clock clock) {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final int MAX_BYTES = 1 << 20;

    /** Checked here because the JDK's message about an invalid header value contains the value. */
    private static final Pattern TOKEN = Pattern.compile("\\p{Graph}+");

    /** Fails if the CA file or the token file is unusable. Sends no request. */
    void checkFiles() throws IOException {
        if (config.keysCa().isPresent()) {
            TrustedRoots.clientContext(
                    config.setting(JwtConfig.KEYS_CA), config.keysCa().get());
        }
        if (config.keysTokenFile().isPresent()) {
            token(config.keysTokenFile().get());
        }
    }

    String read() throws IOException {
        if (config.hasKeysFile()) {
            return TextFileReader.read(Path.of(config.keys()));
        }
        HttpURLConnection connection = open();
        try {
            int status = connection.getResponseCode();
            if (status != HttpURLConnection.HTTP_OK) {
                boolean denied =
                        status == HttpURLConnection.HTTP_UNAUTHORIZED || status == HttpURLConnection.HTTP_FORBIDDEN;
                throw new IOException("HTTP status " + status
                        + (denied ? "; check " + config.setting(JwtConfig.KEYS_TOKEN_FILE) : ""));
            }
            return body(connection.getInputStream());
        } finally {
            connection.disconnect();
        }
    }

    private HttpURLConnection open() throws IOException {
        // HttpURLConnection follows no redirect to another scheme, so https stays https.
        HttpURLConnection connection = (HttpURLConnection) config.keys().toURL().openConnection();
        connection.setConnectTimeout((int) TIMEOUT.toMillis());
        connection.setReadTimeout((int) TIMEOUT.toMillis());
        connection.setRequestProperty("Accept", "application/jwk-set+json, application/json, */*");
        if (config.keysCa().isPresent() && connection instanceof HttpsURLConnection https) {
            https.setSSLSocketFactory(TrustedRoots.clientContext(
                            config.setting(JwtConfig.KEYS_CA), config.keysCa().get())
                    .getSocketFactory());
        }
        if (config.keysTokenFile().isPresent()) {
            connection.setInstanceFollowRedirects(false); // the token is for this URL only
            connection.setRequestProperty(
                    "Authorization", "Bearer " + token(config.keysTokenFile().get()));
        }
        return connection;
    }

    /** The read timeout applies to each read, so a response that trickles in needs a deadline too. */
    private String body(InputStream in) throws IOException {
        long startNanos = clock.monotonicNanos();
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        byte[] buffer = new byte[8192];
        for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
            body.write(buffer, 0, count);
            if (body.size() > MAX_BYTES) {
                throw new IOException("the response is larger than " + MAX_BYTES + " bytes");
            }
            if (clock.monotonicNanos() - startNanos > TIMEOUT.toNanos()) {
                throw new IOException("the response takes longer than " + TIMEOUT.toSeconds() + " s");
            }
        }
        return body.toString(UTF_8);
    }

    /** The messages omit the path, in case the token itself was configured in its place. */
    private String token(Path file) throws IOException {
        String token;
        try {
            token = TextFileReader.read(file).strip();
        } catch (InvalidTextException e) {
            throw new IOException(config.setting(JwtConfig.KEYS_TOKEN_FILE) + ": " + file + ": " + e.getMessage(), e);
        } catch (IOException e) {
            throw new IOException(config.setting(JwtConfig.KEYS_TOKEN_FILE) + " cannot be read ("
                    + e.getClass().getSimpleName() + ')');
        }
        if (!TOKEN.matcher(token).matches()) {
            throw new IOException(
                    config.setting(JwtConfig.KEYS_TOKEN_FILE) + " contains no token (expected: one word of ASCII)");
        }
        return token;
    }
}
