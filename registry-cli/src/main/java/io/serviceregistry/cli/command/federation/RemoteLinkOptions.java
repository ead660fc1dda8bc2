package io.serviceregistry.cli.command.federation;

import io.serviceregistry.cli.certs.CaBundle;
import io.serviceregistry.cli.command.common.FileArgument;
import io.serviceregistry.cli.command.common.InputFile;
import io.serviceregistry.client.federation.RemoteLink;
import io.serviceregistry.internal.TokenExtractor;
import io.serviceregistry.internal.file.TextFileReader;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code federation connect} that each replace one setting of a link. Values are validated by the server. */
final class RemoteLinkOptions {
    static final String COMMA = "\\s*,\\s*";

    @Option(
            names = "--remote-address",
            split = COMMA,
            splitSynopsisLabel = ",",
            paramLabel = "HOST:PORT",
            description = "gRPC addresses of the remote nodes.")
    private @Nullable List<String> addresses;

    @Option(
            names = "--remote-ca",
            paramLabel = "FILE",
            description =
                    "Use TLS, and verify the remote nodes with the CA in this PEM file, or with the trust store of"
                            + " the nodes' JVMs if 'system'.")
    private @Nullable String ca;

    @Option(
            names = "--plaintext",
            description = "Do not use TLS for the link. A link with a token needs TLS, except to loopback addresses.")
    private boolean plaintext;

    @Option(
            names = "--server-name",
            paramLabel = "HOST",
            description = "Host name in the remote's certificates. Default: the host of each address.")
    private @Nullable String serverName;

    @Option(
            names = "--remote-token-file",
            paramLabel = "FILE",
            description = "File with the token that the remote has issued, or - for standard input.")
    private @Nullable String tokenFile;

    @Option(
            names = {"-n", "--namespace", "--ns"},
            split = COMMA,
            splitSynopsisLabel = ",",
            paramLabel = "NAMESPACE",
            description = "Namespaces to mirror. Replaces the previous list.")
    private @Nullable List<String> namespaces;

    @Option(names = "--no-namespaces", description = "Mirror nothing, for a remote that is only a home.")
    private boolean noNamespaces;

    @Option(
            names = "--home",
            split = COMMA,
            splitSynopsisLabel = ",",
            paramLabel = "NAMESPACE",
            description = "Namespaces that the remote stores instead of this cluster. Replaces the previous list.")
    private @Nullable List<String> homes;

    @Option(names = "--no-homes", description = "Make the remote the home of no namespace.")
    private boolean noHomes;

    @Option(
            names = "--priority",
            paramLabel = "N",
            description = "Position in the failover order, lowest first, from 1. Default for a new remote: last.")
    private @Nullable Integer priority;

    @Option(
            names = "--max-instances",
            paramLabel = "N",
            description =
                    "Maximum number of instances to mirror from the remote. With 0, only the nodes' limit applies.")
    private @Nullable Integer maxInstances;

    /** Rejects options that contradict each other. */
    void validate() {
        requireExclusive(ca != null && plaintext, "--remote-ca and --plaintext");
        requireExclusive(namespaces != null && noNamespaces, "--namespace and --no-namespaces");
        requireExclusive(homes != null && noHomes, "--home and --no-homes");
        if (priority != null && priority < 1) {
            throw new IllegalArgumentException("--priority: " + priority + " (expected: >= 1)");
        }
    }

    /** Returns the link with the settings that were given. The others are unchanged, except that a former home is no longer mirrored. */
    RemoteLink applyTo(RemoteLink link) {
        List<String> newHomes = Objects.requireNonNullElse(homes, noHomes ? List.of() : link.homeNamespaces());
        // A remote rejects reads of a namespace that it has given up.
        List<String> stillServed = link.namespaces().stream()
                .filter(namespace ->
                        newHomes.contains(namespace) || !link.homeNamespaces().contains(namespace))
                .toList();
        return new RemoteLink(
                link.name(),
                Objects.requireNonNullElse(addresses, link.addresses()),
                ca != null || (link.tls() && !plaintext),
                caPem(link),
                Objects.requireNonNullElse(serverName, plaintext ? "" : link.serverName()),
                tokenFile == null ? link.token() : readToken(tokenFile),
                Objects.requireNonNullElse(namespaces, noNamespaces ? List.of() : stillServed),
                newHomes,
                Objects.requireNonNullElse(maxInstances, link.maxInstances()),
                Objects.requireNonNullElse(priority, link.priority()));
    }

    private String caPem(RemoteLink link) {
        if (plaintext || "system".equals(ca)) {
            return "";
        }
        return ca == null ? link.caPem() : CaBundle.read(FileArgument.path(ca)).pem();
    }

    private static String readToken(String file) {
        return TokenExtractor.findIn(InputFile.read(file, TextFileReader::read))
                .orElseThrow(
                        () -> new IllegalArgumentException("--remote-token-file does not contain exactly one token"));
    }

    private static void requireExclusive(boolean both, String options) {
        if (both) {
            throw new IllegalArgumentException(options + " are mutually exclusive");
        }
    }
}
