package io.serviceregistry.cli.command.common;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.local.LocalCluster;
import io.serviceregistry.cli.local.LocalClusterFolder;
import io.serviceregistry.cli.local.LocalNode;
import io.serviceregistry.cli.local.LocalNodeProcess;
import io.serviceregistry.cli.outcome.CliErrorReport;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.output.ColorMode;
import io.serviceregistry.cli.output.ProgressLine;
import io.serviceregistry.cli.output.Terminal;
import io.serviceregistry.cli.output.TerminalEscaper;
import io.serviceregistry.cli.output.TextTable;
import io.serviceregistry.cli.time.CliClock;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.internal.ConsumerHeader;
import io.serviceregistry.internal.ShellQuoting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The state of one {@code registryctl} invocation. Gives commands their global options, terminal, clients and local cluster. */
public final class CliInvocationContext {
    private final GlobalOptions options;
    private final ProcessContext context;
    private final CredentialsResolver credentialsResolver;
    private final LoginResolver logins = new LoginResolver(this);
    private final List<Path> temporaryFiles = new ArrayList<>();
    private @Nullable RegistryClient client;

    /** Creates a session. The options need not be parsed yet, because they are only read when a command runs. */
    public CliInvocationContext(GlobalOptions options, ProcessContext context) {
        this.options = options;
        this.context = context;
        this.credentialsResolver = new CredentialsResolver(context, this);
    }

    public Terminal terminal() {
        return context.terminal();
    }

    public ColorMode style() {
        return terminal().style();
    }

    public CliClock clock() {
        return context.clock();
    }

    /** Returns a full command line that the user can copy, including {@code --dir} if that option was given. */
    public String suggest(String command) {
        String dir = options.dir() == null ? "" : " --dir " + ShellQuoting.quoteIfNeeded(options.dir());
        return ShellQuoting.quoteIfNeeded(context.program()) + dir + ' ' + command;
    }

    /** Like {@link #suggest}, but also repeats the addresses and credentials that were given as options, so that the command reaches the same cluster. */
    public String suggestForSameCluster(String command) {
        Optional<String> addresses =
                Optional.of(String.join(",", options.addresses())).filter(given -> !given.isEmpty());
        StringBuilder line = new StringBuilder();
        BiConsumer<String, String> repeat =
                (option, value) -> line.append(option + ' ' + ShellQuoting.quoteForDisplay(value) + ' ');
        addresses.ifPresent(value -> repeat.accept("--address", value));
        options.ca().ifPresent(value -> repeat.accept("--ca", value));
        options.tokenFile().ifPresent(value -> repeat.accept("--token-file", value));
        options.cert().ifPresent(value -> repeat.accept("--cert", value));
        options.key().ifPresent(value -> repeat.accept("--key", value));
        return suggest(line + command);
    }

    /** Returns a progress indicator for an operation that starts now. It prints nothing in JSON mode. */
    public ProgressLine progress() {
        return new ProgressLine(terminal(), clock(), isJson());
    }

    public boolean isJson() {
        return options.isJson();
    }

    public GlobalOptions options() {
        return options;
    }

    /** Prints the result of a command: the JSON in JSON mode, otherwise the text that {@code printText} prints. */
    public void print(ObjectNode json, Runnable printText) {
        if (isJson()) {
            terminal().print(TerminalEscaper.json(json));
        } else {
            printText.run();
        }
    }

    public void print(ObjectNode json, TextTable table) {
        print(json, () -> terminal().print(table));
    }

    public void print(ObjectNode json, List<String> lines) {
        print(json, () -> terminal().print(lines));
    }

    public void print(ObjectNode json, String line) {
        print(json, () -> terminal().print(line));
    }

    public void noticeUnlessJson(String message) {
        if (!isJson()) {
            terminal().notice(message);
        }
    }

    /** Prints an error to standard error, as text or JSON, and returns the exit code. */
    public int fail(CliErrorReport report, Throwable thrown, boolean json) {
        if (options.isVerbose()) {
            terminal().printStackTrace(thrown);
        }
        terminal().notice(json ? TerminalEscaper.json(report.json()) : report.line());
        terminal().flush();
        return report.exitCode().number();
    }

    /** Returns the environment variable {@code USER}, or an empty string if it is not set. */
    public String userName() {
        return context.variable("USER").orElse("");
    }

    /** Returns the directory for state that outlives the process: the one that systemd provides, or else the user's. */
    public Path stateDirectory() {
        return context.variable("STATE_DIRECTORY")
                .map(directories -> Path.of(directories.split(":", 2)[0]))
                .orElseGet(() -> context.variable("XDG_STATE_HOME")
                        .map(Path::of)
                        .orElse(Path.of(
                                context.variable("HOME").orElse(System.getProperty("user.home")), ".local", "state"))
                        .resolve("service-registry"));
    }

    /** Returns the value of an environment variable, or empty if it is unset or blank. */
    public Optional<String> variable(String name) {
        return context.variable(name);
    }

    /** Returns {@code REGISTRY_NAMESPACE}, or empty if it is unset. Throws if it is blank, because another namespace than "default" was meant. */
    public Optional<String> namespaceVariable() {
        String namespace = context.environment().get("REGISTRY_NAMESPACE");
        if (namespace != null && namespace.isBlank()) {
            throw new IllegalArgumentException(
                    "REGISTRY_NAMESPACE: empty (expected: a name, such as default, or no such variable)");
        }
        return Optional.ofNullable(namespace);
    }

    /** Returns the user's {@code LC_ALL}, or empty if it is not set. */
    public Optional<String> locale() {
        return context.variable("LC_ALL");
    }

    /** Returns the addresses from {@code --address} or {@code REGISTRY_ADDRESSES}, or empty if neither is set. */
    public Optional<List<String>> explicitAddresses() {
        Optional<String> given = options.addresses().isEmpty()
                ? context.variable("REGISTRY_ADDRESSES")
                : Optional.of(String.join(",", options.addresses()));
        return given.map(list -> Stream.of(list.split(","))
                .map(String::strip)
                .filter(address -> !address.isEmpty())
                .toList());
    }

    /** Returns the addresses of all known nodes, including stopped nodes of the local cluster. */
    public List<String> allAddresses() {
        return explicitAddresses().orElseGet(() -> defaultCluster().spec().grpcAddresses());
    }

    /** Like {@link #allAddresses}, but returns an empty list if there is no cluster. */
    List<String> findAllAddresses() {
        return explicitAddresses()
                .or(() -> findLocalCluster().map(cluster -> cluster.spec().grpcAddresses()))
                .orElse(List.of());
    }

    /**
     * Returns the command's client for the nodes given by the options or the environment, or else for the running nodes of the local
     * cluster. It is created on first use, and closed when the command finishes. Not thread-safe.
     */
    public RegistryClient client() {
        if (client == null) {
            client = builder(addressesForOneCall(), credentialsResolver.forDefaultNodes())
                    .listedAsConsumer(false)
                    .build();
        }
        return client;
    }

    /** Returns the administrative API of {@link #client()}. */
    public AdminCalls admin() {
        return AdminCalls.of(client());
    }

    /** Creates a client like {@link #client()}, except that it is listed as a consumer of the services that it reads. */
    public RegistryClient connectAsConsumer() {
        return connect(addressesForOneCall());
    }

    /** Creates a file that only the user can read, and that is deleted when the command finishes or is interrupted. */
    Path temporaryFile() throws IOException {
        Path file = Files.createTempFile("registryctl-", null);
        file.toFile().deleteOnExit();
        temporaryFiles.add(file);
        return file;
    }

    void deleteTemporaryFiles() throws IOException {
        for (Path file : temporaryFiles) {
            Files.deleteIfExists(file);
        }
    }

    void closeClient() {
        if (client != null) {
            client.close();
            client = null;
        }
    }

    /** Creates a client like {@link #client()}, with the given call deadline instead of {@code --timeout}. */
    public RegistryClient connectWithDeadline(Duration deadline) {
        return builder(addressesForOneCall(), credentialsResolver.forDefaultNodes())
                .callDeadline(deadline)
                .build();
    }

    /** Returns the addresses for a single call. Stopped nodes of a local cluster are omitted, so no attempt is wasted on them. */
    private List<String> addressesForOneCall() {
        return explicitAddresses().orElseGet(() -> runningNodes(defaultCluster()));
    }

    private List<String> runningNodes(LocalCluster cluster) {
        List<LocalNode> running = cluster.processes().stream()
                .filter(process -> process.state() == LocalNodeProcess.State.RUNNING)
                .map(LocalNodeProcess::node)
                .toList();
        if (running.isEmpty()) {
            throw new CliException(
                    CliExitCode.UNAVAILABLE,
                    "LOCAL_CLUSTER_STOPPED",
                    "no node of the local cluster in " + cluster.root() + " is running: start it with '"
                            + suggest("cluster up") + "'");
        }
        // Replicas reject membership changes, so they are used only if no voter runs.
        boolean onlyReplicas = running.stream().allMatch(LocalNode::isReplica);
        return running.stream()
                .filter(node -> onlyReplicas || !node.isReplica())
                .map(LocalNode::grpcAddress)
                .toList();
    }

    private LocalCluster defaultCluster() {
        return findLocalCluster()
                .orElseThrow(() -> new CliException(
                        CliExitCode.USAGE,
                        "NO_ADDRESS",
                        "no registry address: pass --address HOST:PORT, set REGISTRY_ADDRESSES, or start a local cluster with '"
                                + suggest("cluster up") + "'"));
    }

    /** Creates a long-lived client, whose address list also includes the stopped nodes, because they may come back. */
    public RegistryClient connectLongLived() {
        return connect(allAddresses());
    }

    /** Creates a client for explicit addresses or those of the local cluster. Any of these nodes may serve a call. */
    public RegistryClient connect(List<String> addresses) {
        return connect(addresses, credentialsResolver.forDefaultNodes());
    }

    /** Creates a client like {@link #connect(List)}, with the given credentials. */
    public RegistryClient connect(List<String> addresses, CliCredentials credentials) {
        return builder(addresses, credentials).build();
    }

    /** Creates a client for querying each node individually. One attempt may use the whole timeout, because there is no failover. */
    public RegistryClient connectToEach(List<String> addresses, CliCredentials credentials) {
        return builder(addresses, credentials).attemptTimeout(options.timeout()).build();
    }

    public CredentialsResolver credentialsResolver() {
        return credentialsResolver;
    }

    public LoginResolver logins() {
        return logins;
    }

    /** Never derives the name from a registration, because the agent and the bridge register the instances of other programs. */
    private String reportedService() {
        String name = "REGISTRY_REPORTED_SERVICE";
        return ConsumerHeader.requireService(name, variable(name).orElse(""));
    }

    private RegistryClient.Builder builder(List<String> addresses, CliCredentials credentials) {
        return credentials.applyTo(RegistryClient.builder()
                .name("registryctl")
                .reportedService(reportedService())
                .namespace(InstanceKey.DEFAULT_NAMESPACE)
                .addresses(addresses)
                .callDeadline(options.timeout()));
    }

    /** Returns the local cluster, running or stopped, or empty if none exists. */
    public Optional<LocalCluster> findLocalCluster() {
        return findStateFolder().flatMap(folder -> LocalCluster.find(folder, clock()));
    }

    /** Returns the local cluster, or fails with an error that explains how to start one. */
    public LocalCluster localCluster() {
        return findLocalCluster()
                .orElseThrow(() -> new CliException(
                        CliExitCode.NOT_FOUND,
                        "NO_LOCAL_CLUSTER",
                        "no local cluster in " + stateFolder().root() + ": start one with '" + suggest("cluster up")
                                + "', or inspect another cluster with 'cluster status --address HOST:PORT'"));
    }

    /** Returns the directory of the local cluster, which may not exist yet. */
    public LocalClusterFolder stateFolder() {
        return findStateFolder()
                .orElseThrow(() -> new CliException(
                        CliExitCode.USAGE,
                        "NO_FOLDER",
                        "specify a directory for the local cluster with --dir or REGISTRY_HOME_DIR"));
    }

    /** Returns the directory of the node's jars. */
    public Path nodeDistribution() {
        InstallationPaths installation = context.installation();
        if (installation == null) {
            throw new CliException(
                    CliExitCode.FAILED,
                    "NO_CHECKOUT",
                    "cannot locate the node's jars: start this program with bin/registryctl");
        }
        return installation.nodeJars();
    }

    private Optional<LocalClusterFolder> findStateFolder() {
        return Optional.ofNullable(chosenFolder())
                .map(folder -> new LocalClusterFolder(context.workingDirectory().resolve(folder)));
    }

    private @Nullable Path chosenFolder() {
        if (options.dir() != null) {
            return options.dir();
        }
        InstallationPaths installation = context.installation();
        return context.variable("REGISTRY_HOME_DIR")
                .map(Path::of)
                .orElse(installation == null ? null : installation.localCluster());
    }
}
