package io.serviceregistry.cli.migration;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.text.ConsulJson;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLEncoder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import javax.net.ssl.SSLException;

/** Reads the catalog of a real Consul. Blocks, and throws a {@link CliException} if a request fails. */
public final class ConsulCatalogReader {
    /** Maximum response size: about 20,000 instances of one service. */
    private static final int MAX_BYTES = 32 << 20;

    private static final int TIMEOUT_MILLIS = 30_000;

    private final String url;
    private final ConsulClientSettings settings;

    /** Creates a reader. As in Consul's own commands, the URL's scheme is optional. */
    public ConsulCatalogReader(String url, Function<String, Optional<String>> environment) throws IOException {
        this.settings = new ConsulClientSettings(environment);
        this.url = (url.contains("://") ? "" : settings.defaultScheme() + "://")
                + url.strip().replaceFirst("/+$", "");

        if (!isServerUrl(this.url)) { // the error omits the URL, which may contain a token
            throw new CliException(
                    CliExitCode.USAGE,
                    "USAGE",
                    "--from-consul (expected: a URL such as http://127.0.0.1:8500; a token belongs in CONSUL_HTTP_TOKEN)");
        }
    }

    /** Returns the sorted names of the services, except for that of Consul's servers. */
    public List<String> serviceNames() {
        return get("catalog/services").properties().stream()
                .map(Map.Entry::getKey)
                .filter(name -> !name.equals("consul"))
                .sorted()
                .toList();
    }

    /** Returns the entries of {@code health/service}. */
    public List<JsonNode> entries(String service) {
        return get("health/service/" + URLEncoder.encode(service, UTF_8).replace("+", "%20"))
                .valueStream()
                .filter(entry -> entry.at("/Service/Service").asText().equals(service)) // Consul ignores case
                .toList();
    }

    private JsonNode get(String path) {
        try {
            HttpURLConnection connection =
                    (HttpURLConnection) URI.create(url + "/v1/" + path).toURL().openConnection(Proxy.NO_PROXY);
            connection.setConnectTimeout(TIMEOUT_MILLIS);
            connection.setReadTimeout(TIMEOUT_MILLIS);
            connection.setInstanceFollowRedirects(false); // the token is for this server only
            settings.applyTo(connection);
            int status = connection.getResponseCode();
            if (status == HttpURLConnection.HTTP_FORBIDDEN) {
                throw new CliException(
                        CliExitCode.REFUSED,
                        "PERMISSION_DENIED",
                        "Consul at " + url
                                + " denied the request; set CONSUL_HTTP_TOKEN to a token that may read services and nodes");
            }
            if (status != HttpURLConnection.HTTP_OK) {
                throw failure(path, "status " + status);
            }
            try (InputStream in = connection.getInputStream()) {
                byte[] body = in.readNBytes(MAX_BYTES + 1);
                if (body.length > MAX_BYTES) {
                    throw failure(path, "the response exceeds " + MAX_BYTES + " bytes");
                }
                return ConsulJson.READER.readTree(body);
            }
        } catch (JsonProcessingException e) {
            throw failure(path, "the response " + ConsulJson.describe(e));
        } catch (SSLException e) {
            throw failure(
                    path,
                    "the TLS handshake failed; check the scheme, CONSUL_CACERT, CONSUL_CLIENT_CERT and CONSUL_CLIENT_KEY");
        } catch (IOException e) {
            // The JDK has no exception type for a certificate with another name.
            throw failure(
                    path,
                    String.valueOf(e.getMessage()).contains("hostname")
                            ? "its certificate is for another name; set CONSUL_TLS_SERVER_NAME"
                            : e.toString());
        }
    }

    private CliException failure(String path, String reason) {
        return new CliException(
                CliExitCode.FAILED, "CONSUL", "cannot read " + path + " from Consul at " + url + ": " + reason);
    }

    private static boolean isServerUrl(String text) {
        try {
            URI uri = new URI(text);
            return text.matches("(?i)https?://[^/@?#]+(/[^@?#]*)?") && uri.getPort() <= 65_535;
        } catch (URISyntaxException e) {
            return false;
        }
    }
}
