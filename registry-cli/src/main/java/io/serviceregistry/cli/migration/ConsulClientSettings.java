package io.serviceregistry.cli.migration;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.internal.file.InvalidTextException;
import io.serviceregistry.internal.file.TextFileReader;
import io.serviceregistry.internal.tls.ClientCertificateAndKey;
import io.serviceregistry.internal.tls.PemCertificateReader;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocketFactory;

/** The environment variables with which Consul's own commands reach an agent. An invalid value causes a {@link CliException}. */
final class ConsulClientSettings {
    /** The types of a certificate's alternative names that are a host name and an IP address. */
    private static final List<Integer> HOST_NAME_TYPES = List.of(2, 7);

    /** Reads the file or folder that a variable names. */
    private interface PathReader<T> {
        T read(Path path) throws IOException;
    }

    private final Function<String, Optional<String>> environment;
    private final Map<String, String> headers = new TreeMap<>();
    private final boolean verify;
    private final SSLSocketFactory sockets;

    ConsulClientSettings(Function<String, Optional<String>> environment) throws IOException {
        this.environment = environment;
        read("CONSUL_HTTP_TOKEN_FILE", file -> TextFileReader.read(file).strip())
                .filter(token -> !token.isEmpty())
                .ifPresentOrElse(
                        token -> headers.put("X-Consul-Token", word("CONSUL_HTTP_TOKEN_FILE", token)),
                        () -> addHeader("X-Consul-Token", "CONSUL_HTTP_TOKEN"));
        addHeader("X-Consul-Namespace", "CONSUL_NAMESPACE");
        addHeader("X-Consul-Partition", "CONSUL_PARTITION");
        find("CONSUL_HTTP_AUTH")
                .map(pair -> (pair.contains(":") ? pair : pair + ':').getBytes(UTF_8))
                .ifPresent(pair -> headers.put(
                        "Authorization", "Basic " + Base64.getEncoder().encodeToString(pair)));
        this.verify = flag("CONSUL_HTTP_SSL_VERIFY", true);
        this.sockets = socketFactory();
    }

    /** Returns the scheme for an address without one. */
    String defaultScheme() {
        return flag("CONSUL_HTTP_SSL", false) ? "https" : "http";
    }

    void applyTo(HttpURLConnection connection) {
        headers.forEach(connection::setRequestProperty);
        if (connection instanceof HttpsURLConnection secure) {
            secure.setSSLSocketFactory(sockets);
            // Is asked only if the certificate lacks the host of the URL.
            secure.setHostnameVerifier((host, session) -> !verify
                    || find("CONSUL_TLS_SERVER_NAME")
                            .filter(name -> hasName(session, name))
                            .isPresent());
        }
    }

    private SSLSocketFactory socketFactory() throws IOException {
        SslContextBuilder tls = SslContextBuilder.forClient().sslProvider(SslProvider.JDK);
        if (verify) {
            read("CONSUL_CACERT", PemCertificateReader::read)
                    .or(() -> read("CONSUL_CAPATH", ConsulClientSettings::readFolder))
                    .ifPresent(tls::trustManager);
        } else {
            tls.trustManager(InsecureTrustManagerFactory.INSTANCE);
        }
        Optional<String> key = find("CONSUL_CLIENT_KEY");
        if (key.isPresent() != find("CONSUL_CLIENT_CERT").isPresent()) {
            throw invalid("CONSUL_CLIENT_CERT and CONSUL_CLIENT_KEY (expected: both or neither)");
        }
        read("CONSUL_CLIENT_CERT", file -> ClientCertificateAndKey.read(file, Path.of(key.orElseThrow())))
                .ifPresent(own -> tls.keyManager(own.key(), own.chain()));
        return ((JdkSslContext) tls.build()).context().getSocketFactory();
    }

    private static List<X509Certificate> readFolder(Path folder) throws IOException {
        List<X509Certificate> roots = new ArrayList<>();
        try (Stream<Path> files = Files.list(folder)) {
            files.filter(Files::isRegularFile).map(PemCertificateReader::read).forEach(roots::addAll);
        }
        if (roots.isEmpty()) {
            throw new IllegalArgumentException(folder + " contains no certificate");
        }
        return roots;
    }

    private static boolean hasName(SSLSession session, String name) {
        try {
            Collection<List<?>> names =
                    ((X509Certificate) session.getPeerCertificates()[0]).getSubjectAlternativeNames();
            return names != null
                    && names.stream()
                            .filter(each -> each.get(0) instanceof Integer type && HOST_NAME_TYPES.contains(type))
                            .map(each -> String.valueOf(each.get(1)))
                            .anyMatch(each -> each.equalsIgnoreCase(name)
                                    || each.equalsIgnoreCase(name.replaceFirst("^[^.]+", "*")));
        } catch (SSLPeerUnverifiedException | CertificateParsingException e) {
            return false;
        }
    }

    private void addHeader(String header, String variable) {
        find(variable).ifPresent(value -> headers.put(header, word(variable, value)));
    }

    /** The error omits the value, which may be a token. */
    private static String word(String variable, String value) {
        if (!value.matches("[!-~]+")) {
            throw invalid(variable + " (expected: one word of ASCII)");
        }
        return value;
    }

    private boolean flag(String variable, boolean byDefault) {
        String value = find(variable).orElse(Boolean.toString(byDefault));
        if (!value.matches("(?i)true|false|[10tf]")) {
            throw invalid(variable + " (expected: true or false)");
        }
        return value.matches("(?i)true|[1t]");
    }

    private <T> Optional<T> read(String variable, PathReader<T> reader) {
        return find(variable).map(path -> {
            try {
                return reader.read(Path.of(path));
            } catch (InvalidTextException e) {
                throw invalid(variable + ": " + path + ": " + e.getMessage());
            } catch (IOException e) {
                throw invalid(variable + ": cannot read " + path);
            } catch (IllegalArgumentException e) {
                throw invalid(variable + ": " + e.getMessage());
            }
        });
    }

    private Optional<String> find(String variable) {
        return environment.apply(variable).map(String::strip).filter(value -> !value.isEmpty());
    }

    private static CliException invalid(String message) {
        return new CliException(CliExitCode.USAGE, "USAGE", message);
    }
}
