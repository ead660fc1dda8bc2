package io.serviceregistry.cli.command.common;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The options that every command accepts, before or after the command name. */
public final class GlobalOptions {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

    @Option(
            names = {"-o", "--output"},
            scope = ScopeType.INHERIT,
            paramLabel = "table|json",
            defaultValue = "table",
            description = "Output format. Default: ${DEFAULT-VALUE}.")
    private OutputFormat output = OutputFormat.TABLE;

    @Option(
            names = "--address",
            scope = ScopeType.INHERIT,
            split = ",",
            paramLabel = "HOST:PORT",
            description = "Comma-separated gRPC addresses of the nodes. Default: REGISTRY_ADDRESSES, then the local"
                    + " cluster.")
    private List<String> addresses = new ArrayList<>();

    @Option(
            names = "--ca",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            description = "Use TLS, and verify nodes with the CA in this PEM file, or with the JVM's trust store if"
                    + " 'system'. Default: REGISTRY_CA, then the local cluster's CA.")
    private @Nullable String ca;

    @Option(
            names = "--token-file",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            description = "File with the token to authenticate with. Default: REGISTRY_TOKEN_FILE, REGISTRY_TOKEN,"
                    + " your login to the cluster, then the local cluster's token.")
    private @Nullable String tokenFile;

    @Option(
            names = "--cert",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            description = "PEM file with the client certificate for mTLS. Default: REGISTRY_CERT.")
    private @Nullable String cert;

    @Option(
            names = "--key",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            description = "PEM file with the key of the client certificate. Default: REGISTRY_KEY, then the"
                    + " certificate file.")
    private @Nullable String key;

    @Option(
            names = "--dir",
            scope = ScopeType.INHERIT,
            paramLabel = "DIR",
            description = "Directory of the local cluster. Default: REGISTRY_HOME_DIR, then .local-cluster in the"
                    + " checkout, or service-registry/local-cluster in XDG_STATE_HOME for a package.")
    private @Nullable Path dir;

    @Option(
            names = "--timeout",
            scope = ScopeType.INHERIT,
            paramLabel = "DURATION",
            description = "Timeout of each request, including retries. Default: 10s. If set, also limits the wait"
                    + " for a membership change, or for running nodes to become ready.")
    private @Nullable Duration timeout;

    @Option(names = "--verbose", scope = ScopeType.INHERIT, description = "Print the stack trace of an error.")
    private boolean verbose;

    /** Supplies the addresses, the CA and the token where no option gives them. They take precedence over the environment. */
    public void useDefaults(List<String> defaultAddresses, Path defaultCa, Path defaultTokenFile) {
        addresses = addresses.isEmpty() ? defaultAddresses : addresses;
        ca = ca().orElse(defaultCa.toString());
        tokenFile = tokenFile().orElse(defaultTokenFile.toString());
    }

    boolean isJson() {
        return output == OutputFormat.JSON;
    }

    boolean isVerbose() {
        return verbose;
    }

    List<String> addresses() {
        return List.copyOf(addresses);
    }

    @Nullable
    Path dir() {
        return dir;
    }

    Optional<String> ca() {
        return Optional.ofNullable(ca);
    }

    Optional<String> tokenFile() {
        return Optional.ofNullable(tokenFile);
    }

    Optional<String> cert() {
        return Optional.ofNullable(cert);
    }

    Optional<String> key() {
        return Optional.ofNullable(key);
    }

    public Duration timeout() {
        return timeoutOr(DEFAULT_TIMEOUT);
    }

    /** Returns {@code --timeout} if it was given, for operations that need longer than a call by default. */
    public Duration timeoutOr(Duration fallback) {
        return timeout == null ? fallback : timeout;
    }

    private enum OutputFormat {
        TABLE,
        JSON;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
