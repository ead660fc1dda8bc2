package io.serviceregistry.cli.command;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The options of the {@code agent} command. The logic is in {@link AgentRun}, because every command loads this class. */
@Command(
        name = "agent",
        description = {
            "Register services that know nothing of the registry, and check them.",
            "Stays until it is interrupted; then drains and deregisters. SIGUSR1 ends it for a restart: the instances stay registered for their TTL. SIGHUP ends it only at a terminal. Files, API and labels are described in"
                    + " agent/reference.yaml, below cluster-config or a package's config."
        })
final class AgentCommand implements Callable<Integer> {
    private final Session session;

    @Option(
            names = "--config",
            paramLabel = "FILE_OR_FOLDER",
            description = "Services and their checks; read again on change.")
    @Nullable
    Path config;

    @Option(names = "--validate", description = "Only read the files; exit code 2 if one has a mistake.")
    boolean validate;

    @Option(
            names = "--drain",
            paramLabel = "DURATION",
            description = "How long an instance is DRAINING before it is deregistered; default: 5s.")
    Duration drain = Duration.ofSeconds(5);

    @Option(
            names = "--keep-leases",
            description = "End on SIGTERM and SIGINT as on SIGUSR1, without draining or deregistering.")
    boolean keepLeases;

    @Option(
            names = "--state-file",
            paramLabel = "FILE",
            description =
                    "Carries check results, drains and the API's registrations over a restart that keeps the leases.")
    @Nullable
    Path stateFile;

    @Option(
            names = "--api-port",
            paramLabel = "PORT",
            description =
                    "Serve the API on 127.0.0.1; 0: any port. Callers act with the agent's rights. Default: no API.")
    @Nullable
    Integer apiPort;

    @Option(
            names = "--api-token-file",
            paramLabel = "FILE",
            description = "A secret that callers of the API must send as a bearer token; read at the start.")
    @Nullable
    Path apiTokenFile;

    @Option(
            names = "--docker-socket",
            paramLabel = "PATH",
            description = "Register this engine's containers that have the label registry.service. Default: none.")
    @Nullable
    Path dockerSocket;

    AgentCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() throws InterruptedException {
        return new AgentRun(session, this).run();
    }
}
