package io.serviceregistry.cli.agent.consul.config;

import io.serviceregistry.checks.ProbeTls;
import io.serviceregistry.cli.definition.DefinitionException;
import io.serviceregistry.cli.definition.YamlValue;
import io.serviceregistry.internal.tls.ClientCertificateAndKey;
import io.serviceregistry.internal.tls.ClientKeyManager;
import io.serviceregistry.internal.tls.PemCertificateReader;
import io.serviceregistry.internal.tls.ProbeTrustManager;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The roots and the client certificate that Consul's checks use if {@code enable_agent_tls_for_checks} is set. Not modified after
 * {@link #load}.
 */
public final class CheckTlsSettings {
    private static final List<String> KEYS = List.of("ca_file", "ca_path", "cert_file", "key_file");

    /** The places of these keys, in the order of their precedence. */
    private static final List<String> PREFIXES = List.of("tls.internal_rpc.", "tls.defaults.", "");

    private record Setting(Path file, YamlValue value) {}

    private final Map<String, Setting> settings = new TreeMap<>();
    private boolean enabled;
    private @Nullable List<X509Certificate> roots;
    private @Nullable ClientCertificateAndKey certificate;

    CheckTlsSettings() {}

    /** Returns new TLS settings for probes. Unless the files name a CA, they trust the JVM's roots. */
    public ProbeTls toProbeTls() {
        ProbeTls tls = ProbeTls.verifyingWith(() -> new ProbeTrustManager(roots));
        return certificate == null ? tls : tls.withCertificate(new ClientKeyManager(certificate));
    }

    public Optional<X509Certificate> findCertificate() {
        return Optional.ofNullable(certificate).map(own -> own.chain().get(0));
    }

    /** Adds the settings of one file. */
    void add(Path file, ConsulFields root) {
        root.find("enable_agent_tls_for_checks").ifPresent(value -> enabled = value.flag());
        add(file, "", root);
        add(file, "tls.defaults.", root.object("tls").object("defaults"));
        add(file, "tls.internal_rpc.", root.object("tls").object("internal_rpc"));
    }

    /** Reads the PEM files if checks use them, and otherwise reports their settings as ignored. Throws a {@link DefinitionException}. */
    void load(IgnoredConsulSettings ignored) {
        if (!enabled) {
            settings.forEach((name, setting) -> ignored.add(setting.file(), name, setting.value()));
            return;
        }
        roots = find("ca_file")
                .map(file -> read(file, PemCertificateReader::read))
                .or(() -> find("ca_path").map(folder -> read(folder, CheckTlsSettings::readFolder)))
                .orElse(null);
        YamlValue cert = find("cert_file").orElse(null);
        YamlValue key = find("key_file").orElse(null);
        if (cert != null && key != null) {
            // An expired certificate fails the checks that need it, but must not keep the agent from starting.
            certificate = read(cert, file -> ClientCertificateAndKey.readIgnoringExpiry(file, Path.of(key.text())));
            return;
        }
        find("cert_file").or(() -> find("key_file")).ifPresent(single -> {
            throw new DefinitionException(single.location(), "checks need both cert_file and key_file, or neither");
        });
    }

    private void add(Path file, String prefix, ConsulFields fields) {
        KEYS.forEach(key -> fields.find(key).ifPresent(value -> settings.put(prefix + key, new Setting(file, value))));
    }

    private Optional<YamlValue> find(String key) {
        return PREFIXES.stream()
                .flatMap(prefix -> Stream.ofNullable(settings.get(prefix + key)))
                .map(Setting::value)
                .findFirst();
    }

    private static <T> T read(YamlValue path, Function<Path, T> reader) {
        try {
            return reader.apply(Path.of(path.text()));
        } catch (IllegalArgumentException e) {
            throw new DefinitionException(path.location(), String.valueOf(e.getMessage()));
        }
    }

    private static List<X509Certificate> readFolder(Path folder) {
        try (Stream<Path> files = Files.list(folder)) {
            List<X509Certificate> found = files.filter(Files::isRegularFile)
                    .flatMap(file -> PemCertificateReader.read(file).stream())
                    .toList();
            if (found.isEmpty()) {
                throw new IllegalArgumentException("ca_path: " + folder + " contains no certificate");
            }
            return found;
        } catch (IOException e) {
            throw new IllegalArgumentException("ca_path: " + folder + " is not a readable directory", e);
        }
    }
}
