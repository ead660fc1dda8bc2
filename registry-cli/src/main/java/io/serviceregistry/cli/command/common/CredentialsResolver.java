package io.serviceregistry.cli.command.common;

import io.serviceregistry.cli.compose.ContainerCredentials;
import io.serviceregistry.cli.local.LocalCluster;
import io.serviceregistry.cli.local.LocalNode;
import io.serviceregistry.client.ClientTls;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Selects the CA, client certificate and token: from the options, otherwise from the environment, otherwise from a login to the target,
 * otherwise from the local cluster if its nodes are the target.
 *
 * <p>The local cluster's token is used only together with the local CA, so another process on a local port never receives it.
 */
public final class CredentialsResolver {
    private static final String JVM_ROOTS = "system";

    private final ProcessContext context;
    private final CliInvocationContext session;
    // cached, because a command may create several clients
    private final Map<Path, String> pipedTokens = new ConcurrentHashMap<>();

    CredentialsResolver(ProcessContext context, CliInvocationContext session) {
        this.context = context;
        this.session = session;
    }

    /** Returns the credentials for the nodes named by the options or the environment, or else for the local cluster. */
    public CliCredentials forDefaultNodes() {
        return orLogin(withoutLogin(), session::findAllAddresses);
    }

    /** Returns the credentials of {@link #forDefaultNodes} as if the user had not logged in. Contacts no node. */
    public CliCredentials withoutLogin() {
        return session.explicitAddresses()
                .map(this::withoutLogin)
                .orElseGet(() -> choose(context::variable, session.findLocalCluster(), true));
    }

    /** Returns the credentials for addresses that the user gave. */
    public CliCredentials of(List<String> addresses) {
        return orLogin(withoutLogin(addresses), () -> addresses);
    }

    /** A login replaces the local cluster's token, but no credentials that the user has named. */
    private CliCredentials orLogin(CliCredentials other, Supplier<List<String>> addresses) {
        return session.logins().isEmpty() || explicitIdentity().isPresent()
                ? other
                : session.logins()
                        .findToken(addresses.get(), other.tls())
                        .map(token -> new CliCredentials(other.tls(), null, null, token))
                        .orElse(other);
    }

    /** Returns the option or environment variable that names a token or a client certificate, if one is set. */
    public Optional<String> explicitIdentity() {
        return session.options()
                .tokenFile()
                .map(given -> "--token-file")
                .or(() -> session.options().cert().map(given -> "--cert"))
                .or(() -> Stream.of("REGISTRY_TOKEN_FILE", "REGISTRY_TOKEN", "REGISTRY_CERT")
                        .filter(name -> context.variable(name).isPresent())
                        .findFirst());
    }

    /** The local cluster's credentials are used only while it is running, because other processes may use its ports while it is stopped. */
    private CliCredentials withoutLogin(List<String> addresses) {
        List<String> explicit = addresses.stream()
                .map(address -> address.replaceFirst("^localhost:", LocalNode.HOST + ':'))
                .toList();
        if (explicit.stream().noneMatch(address -> address.startsWith(LocalNode.HOST + ':'))) {
            return explicit();
        }
        Optional<LocalCluster> local = session.findLocalCluster()
                .filter(cluster -> cluster.spec().tls())
                .filter(LocalCluster::isRunning);
        List<String> localAddresses =
                local.map(cluster -> cluster.spec().allGrpcAddresses()).orElse(List.of());
        return Collections.disjoint(localAddresses, explicit)
                ? explicit()
                : choose(context::variable, local, localAddresses.containsAll(explicit));
    }

    /** Returns the credentials for managing the local cluster. Ignores the environment, which may be set for another cluster. */
    public CliCredentials of(LocalCluster cluster) {
        return choose(name -> Optional.empty(), Optional.of(cluster), true);
    }

    /** Returns the credentials from the options or the environment, never those of the local cluster. */
    public CliCredentials explicit() {
        return choose(context::variable, Optional.empty(), false);
    }

    /**
     * Returns the credentials for the configuration of another program. The CA is that of {@link #forDefaultNodes}. The token and the
     * client certificate come only from the options, because the environment and the local cluster hold those of the operator.
     */
    public CliCredentials forAnotherProgram() {
        CliCredentials own = withoutLogin();
        ClientTls tls = own.tls();
        if (tls != null && session.options().cert().isEmpty()) {
            tls = tls.roots().map(ClientTls::trusting).orElseGet(ClientTls::trustingJvmRoots);
        }
        return session.options().tokenFile().isPresent()
                ? new CliCredentials(tls, own.tokenFile(), own.token())
                : new CliCredentials(tls, null, null);
    }

    /** Returns the credentials from the options or the environment, packaged for a {@code registryctl} that runs in a container. */
    public ContainerCredentials forContainer() {
        CliCredentials explicit = explicit();
        ContainerCredentials forContainer = new ContainerCredentials();
        ClientTls tls = explicit.tls();
        if (tls != null) {
            tls.roots()
                    .ifPresentOrElse(
                            file -> forContainer.addFile("REGISTRY_CA", bytes(file)),
                            () -> forContainer.addValue("REGISTRY_CA", JVM_ROOTS));
            tls.certificate().ifPresent(file -> forContainer.addFile("REGISTRY_CERT", bytes(file)));
            tls.key().ifPresent(file -> forContainer.addFile("REGISTRY_KEY", bytes(file)));
        }
        if (explicit.tokenFile() != null) {
            forContainer.addFile("REGISTRY_TOKEN_FILE", bytes(explicit.tokenFile()));
        } else if (explicit.token() != null) {
            forContainer.addFile("REGISTRY_TOKEN_FILE", explicit.token().getBytes(StandardCharsets.UTF_8));
        }
        return forContainer;
    }

    private CliCredentials choose(
            Function<String, Optional<String>> environment, Optional<LocalCluster> local, boolean onlyLocalNodes) {
        ClientTls tls = findTls(environment, local).orElse(null);
        Path file = session.options()
                .tokenFile()
                .or(() -> environment.apply("REGISTRY_TOKEN_FILE"))
                .map(name -> file("--token-file", name))
                .orElse(null);
        if (file != null && (Files.isRegularFile(file) || !Files.exists(file))) {
            return new CliCredentials(tls, file, null);
        }
        if (file != null) {
            String piped = pipedTokens.computeIfAbsent(file, pipe -> new String(bytes(pipe), StandardCharsets.UTF_8));
            return new CliCredentials(tls, null, piped);
        }
        String token = environment.apply("REGISTRY_TOKEN").orElse(null);
        if (token != null || tls == null || tls.certificate().isPresent() || !onlyLocalNodes) {
            return new CliCredentials(tls, null, token);
        }
        Optional<Path> trusted = tls.roots().map(Path::normalize);
        return new CliCredentials(
                tls,
                local.filter(cluster -> cluster.findCaFile().equals(trusted))
                        .flatMap(LocalCluster::findToken)
                        .orElse(null),
                null);
    }

    private Optional<ClientTls> findTls(Function<String, Optional<String>> environment, Optional<LocalCluster> local) {
        GlobalOptions options = session.options();
        Optional<ClientTls> tls = options.ca()
                .or(() -> environment.apply("REGISTRY_CA"))
                .map(this::trusting)
                .or(() -> local.flatMap(LocalCluster::findCaFile).map(ClientTls::trusting));
        Optional<Path> cert =
                options.cert().or(() -> environment.apply("REGISTRY_CERT")).map(name -> file("--cert", name));
        Optional<Path> key =
                options.key().or(() -> environment.apply("REGISTRY_KEY")).map(name -> file("--key", name));
        if (cert.isEmpty()) {
            if (options.key().isPresent()) {
                throw new IllegalArgumentException("--key requires --cert");
            }
            return tls;
        }
        if (tls.isEmpty()) {
            throw new IllegalArgumentException("--cert and REGISTRY_CERT need TLS: set --ca or REGISTRY_CA");
        }
        return Optional.of(tls.get().withCertificate(cert.get(), key.orElse(cert.get())));
    }

    private ClientTls trusting(String ca) {
        return ca.equals(JVM_ROOTS) ? ClientTls.trustingJvmRoots() : ClientTls.trusting(file("--ca", ca));
    }

    private Path file(String option, String name) {
        if (name.isBlank()) {
            throw new IllegalArgumentException(option + ": '' (expected: a file)");
        }
        return context.workingDirectory().resolve(FileArgument.path(name));
    }

    private static byte[] bytes(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] content = in.readNBytes(ContainerCredentials.MAX_BYTES + 1);
            if (content.length > ContainerCredentials.MAX_BYTES) {
                throw new IllegalArgumentException(
                        file + " has more than " + ContainerCredentials.MAX_BYTES + " bytes");
            }
            return content;
        } catch (IOException e) {
            throw new IllegalArgumentException(file + " is not a readable file", e);
        }
    }
}
