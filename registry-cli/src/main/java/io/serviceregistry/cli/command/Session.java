package io.serviceregistry.cli.command;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.local.LocalCluster;
import io.serviceregistry.cli.local.StateFolder;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.ErrorReport;
import io.serviceregistry.cli.outcome.ExitCode;
import io.serviceregistry.cli.output.Printable;
import io.serviceregistry.cli.output.ProgressLine;
import io.serviceregistry.cli.output.Terminal;
import io.serviceregistry.cli.text.ShellWord;
import io.serviceregistry.cli.time.Clock;
import io.serviceregistry.client.RegistryClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The state of one {@code registryctl} invocation. Gives commands their global options, terminal, clients and local cluster. */
public final class Session {
    private final GlobalOptions options;
    private final Surroundings surroundings;
    private final Trust trust;

    /** Creates a session. The options need not be parsed yet, because they are only read when a command runs. */
    public Session(GlobalOptions options, Surroundings surroundings) {
        this.options = options;
        this.surroundings = surroundings;
        this.trust = new Trust(surroundings, this);
    }

    Terminal terminal() {
        return surroundings.terminal();
    }

    Clock clock() {
        return surroundings.clock();
    }

    /** Returns a full command line that the user can copy, including {@code --dir} if that option was given. */
    String hint(String command) {
        String dir = options.dir() == null ? "" : " --dir " + ShellWord.forPeople(options.dir());
        return ShellWord.forPeople(surroundings.program()) + dir + ' ' + command;
    }

    /** Returns a progress indicator for an operation that starts now. It prints nothing in JSON mode. */
    ProgressLine progress() {
        return new ProgressLine(terminal(), clock(), isJson());
    }

    boolean isJson() {
        return options.isJson();
    }

    GlobalOptions options() {
        return options;
    }

    /** Prints the result of a command: the JSON in JSON mode, otherwise the text that {@code forPeople} prints. */
    void answer(ObjectNode json, Runnable forPeople) {
        if (isJson()) {
            terminal().answer(Printable.json(json));
        } else {
            forPeople.run();
        }
    }

    /** Prints an error to standard error, as text or JSON, and returns the exit code. */
    int fail(ErrorReport report, Throwable thrown, boolean json) {
        if (options.isVerbose()) {
            terminal().trace(thrown);
        }
        terminal().notice(json ? Printable.json(report.json()) : report.line());
        return report.exitCode().number();
    }

    /** Returns the environment variable {@code USER}, or an empty string if it is not set. */
    String userName() {
        return surroundings.variable("USER").orElse("");
    }

    /** Returns the user's {@code LC_ALL}, or empty if it is not set. */
    Optional<String> locale() {
        return surroundings.variable("LC_ALL");
    }

    /** Returns the addresses from {@code --address} or {@code REGISTRY_ADDRESSES}, or empty if neither is set. */
    Optional<List<String>> namedAddresses() {
        return new Addresses(surroundings, this).findNamed();
    }

    /** Returns the addresses of all known nodes, including stopped nodes of the local cluster. */
    List<String> allAddresses() {
        return new Addresses(surroundings, this).forLong();
    }

    /** Creates a client for the nodes given by the options or the environment, or else for the running nodes of the local cluster. */
    RegistryClient connect() {
        return connect(addressesForOneCall());
    }

    /** Like {@link #connect()}, but uses the given call deadline instead of {@code --timeout}. */
    RegistryClient connectWithin(Duration deadline) {
        return client(addressesForOneCall(), trust.usual())
                .callDeadline(deadline)
                .build();
    }

    /** Returns the nodes that {@link #connect()} uses. */
    List<String> addressesForOneCall() {
        return new Addresses(surroundings, this).forOneCall();
    }

    /** Creates a long-lived client, whose address list also includes the nodes that are currently stopped. */
    RegistryClient connectForLong() {
        return connect(allAddresses());
    }

    /** Creates a client for addresses that {@link Addresses} returned. Any of these nodes may serve a call. */
    RegistryClient connect(List<String> addresses) {
        return client(addresses, trust.usual()).build();
    }

    /** Creates a client for querying each node individually. One attempt may use the whole timeout, because there is no failover. */
    RegistryClient connectToEach(List<String> addresses, Credentials credentials) {
        return client(addresses, credentials).attemptTimeout(options.timeout()).build();
    }

    /** Returns the resolver that selects the TLS settings and the token for a set of nodes. */
    Trust trust() {
        return trust;
    }

    private RegistryClient.Builder client(List<String> addresses, Credentials credentials) {
        RegistryClient.Builder client = RegistryClient.builder()
                .name("registryctl")
                .addresses(addresses)
                .callDeadline(options.timeout());
        return credentials.applyTo(client);
    }

    /** Returns the local cluster, running or stopped, or empty if none exists. */
    Optional<LocalCluster> findLocalCluster() {
        return findStateFolder().flatMap(folder -> LocalCluster.find(folder, clock()));
    }

    /** Returns the local cluster, or fails with an error that explains how to start one. */
    LocalCluster localCluster() {
        return findLocalCluster()
                .orElseThrow(() -> new CliException(
                        ExitCode.NOT_FOUND,
                        "NO_LOCAL_CLUSTER",
                        "no local cluster in " + stateFolder().root() + ": start one with '" + hint("cluster up")
                                + "', or inspect another cluster with 'cluster status --address HOST:PORT'"));
    }

    /** Returns the directory of the local cluster, which may not exist yet. */
    StateFolder stateFolder() {
        return findStateFolder()
                .orElseThrow(() -> new CliException(
                        ExitCode.USAGE,
                        "NO_FOLDER",
                        "specify a directory for the local cluster with --dir or REGISTRY_HOME_DIR"));
    }

    /** Returns the directory of the node's jars. */
    Path nodeDistribution() {
        Installation installation = surroundings.installation();
        if (installation == null) {
            throw new CliException(
                    ExitCode.FAILED,
                    "NO_CHECKOUT",
                    "cannot locate the node's jars: start this program with bin/registryctl");
        }
        return installation.nodeJars();
    }

    private Optional<StateFolder> findStateFolder() {
        return Optional.ofNullable(chosenFolder())
                .map(folder -> new StateFolder(surroundings.workingDirectory().resolve(folder)));
    }

    private @Nullable Path chosenFolder() {
        if (options.dir() != null) {
            return options.dir();
        }
        Installation installation = surroundings.installation();
        return surroundings
                .variable("REGISTRY_HOME_DIR")
                .map(Path::of)
                .orElse(installation == null ? null : installation.localCluster());
    }
}
