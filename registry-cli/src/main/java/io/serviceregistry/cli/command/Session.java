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

/** One run of the program: the global options in the surroundings, and what follows from both. */
public final class Session {
    private final GlobalOptions options;
    private final Surroundings surroundings;
    private final Trust trust;

    /** The options may still be unparsed: they are read when a command runs. */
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

    /** A command that the user can copy, for the same local cluster. */
    String hint(String command) {
        String dir = options.dir() == null ? "" : " --dir " + ShellWord.forPeople(options.dir());
        return ShellWord.forPeople(surroundings.program()) + dir + ' ' + command;
    }

    /** Tells how far something is that begins now. */
    ProgressLine progress() {
        return new ProgressLine(terminal(), clock(), isJson());
    }

    boolean isJson() {
        return options.isJson();
    }

    GlobalOptions options() {
        return options;
    }

    /** Prints the answer: the JSON, or what prints it for people. */
    void answer(ObjectNode json, Runnable forPeople) {
        if (isJson()) {
            terminal().answer(Printable.json(json));
        } else {
            forPeople.run();
        }
    }

    /** Prints what went wrong, as a line or as JSON, always to standard error; the exit code. */
    int fail(ErrorReport report, Throwable thrown, boolean json) {
        if (options.isVerbose()) {
            terminal().trace(thrown);
        }
        terminal().notice(json ? Printable.json(report.json()) : report.line());
        return report.exitCode().number();
    }

    /** Who runs this, as far as the environment says. */
    String userName() {
        return surroundings.variable("USER").orElse("");
    }

    /** The locale that the user has set for everything. */
    Optional<String> locale() {
        return surroundings.variable("LC_ALL");
    }

    /** The nodes that the option or the environment names; empty when neither does. */
    Optional<List<String>> namedAddresses() {
        return new Addresses(surroundings, this).findNamed();
    }

    /** All nodes that are known, those of the local cluster that are down included. */
    List<String> allAddresses() {
        return new Addresses(surroundings, this).forLong();
    }

    /** A client of the registry that the options, the environment or the local cluster name. */
    RegistryClient connect() {
        return connect(addressesForOneCall());
    }

    /** Like {@link #connect()}, with another deadline for calls than {@code --timeout}. */
    RegistryClient connectWithin(Duration deadline) {
        return client(addressesForOneCall(), trust.usual())
                .callDeadline(deadline)
                .build();
    }

    /** Returns the nodes that {@link #connect()} uses. */
    List<String> addressesForOneCall() {
        return new Addresses(surroundings, this).forOneCall();
    }

    /** A client that is to live for long: it also knows the nodes that are down now. */
    RegistryClient connectForLong() {
        return connect(allAddresses());
    }

    /** A client of these nodes, which {@link Addresses} has found: any of them may answer a call. */
    RegistryClient connect(List<String> addresses) {
        return client(addresses, trust.usual()).build();
    }

    /** A client for asking these nodes each for itself: one attempt may take all the time, for no other node will do. */
    RegistryClient connectToEach(List<String> addresses, Credentials credentials) {
        return client(addresses, credentials).attemptTimeout(options.timeout()).build();
    }

    /** Which credentials count for which nodes. */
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

    /** The local cluster, running or not; empty when there is none. */
    Optional<LocalCluster> findLocalCluster() {
        return findStateFolder().flatMap(folder -> LocalCluster.find(folder, clock()));
    }

    /** The local cluster, or an error that says how to get one. */
    LocalCluster localCluster() {
        return findLocalCluster()
                .orElseThrow(() -> new CliException(
                        ExitCode.NOT_FOUND,
                        "NO_LOCAL_CLUSTER",
                        "no local cluster in " + stateFolder().root() + ": start one with '" + hint("cluster up")
                                + "'; 'cluster status --address HOST:PORT' looks at another"));
    }

    /** Where the local cluster is or would be. */
    StateFolder stateFolder() {
        return findStateFolder()
                .orElseThrow(() -> new CliException(
                        ExitCode.USAGE,
                        "NO_FOLDER",
                        "name a folder for the local cluster with --dir or REGISTRY_HOME_DIR"));
    }

    /** The folder of the node's jars. */
    Path nodeDistribution() {
        Installation installation = surroundings.installation();
        if (installation == null) {
            throw new CliException(
                    ExitCode.FAILED, "NO_CHECKOUT", "this program does not know where nodes are: use bin/registryctl");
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
