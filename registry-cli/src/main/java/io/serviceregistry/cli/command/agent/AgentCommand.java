package io.serviceregistry.cli.command.agent;

import io.serviceregistry.cli.command.common.CliCommand;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of the {@code agent} command. The logic is in {@link AgentRunner}, because every command loads this class. */
@Command(
        name = "agent",
        description = {
            "Run an agent that registers and health-checks other services.",
            "The services need no registry client. The agent runs until it is interrupted, then"
                    + " drains and deregisters its instances. On SIGUSR1 it exits for a restart and leaves them"
                    + " registered until their TTL expires. SIGHUP stops it only if it runs in a terminal.",
            "Service definitions, the API and Docker labels are documented in agent/reference.yaml,"
                    + " in cluster-config or in the config directory of a package."
        })
public final class AgentCommand extends CliCommand {

    @Option(
            names = "--config",
            paramLabel = "FILE_OR_DIR",
            description = "Service and health check definitions. Reloaded when they change.")
    @Nullable
    Path config;

    @Option(names = "--validate", description = "Validate the definitions and exit. Exits with 2 if any is invalid.")
    boolean validate;

    @Option(
            names = "--allow-ignored",
            paramLabel = "SETTING",
            split = ",",
            description =
                    "Settings in --consul-config that the agent may ignore although the host then behaves differently,"
                            + " such as ports.dns after DNS has moved. With any other such setting, the agent exits with 2.")
    List<String> allowedIgnored = new ArrayList<>();

    @Option(
            names = "--drain",
            paramLabel = "DURATION",
            description = "Time that an instance stays DRAINING before it is deregistered. Default: 5s.")
    Duration drain = Duration.ofSeconds(5);

    @Option(
            names = "--keep-leases",
            description = "Treat SIGTERM and SIGINT like SIGUSR1: exit without draining or deregistering.")
    boolean keepLeases;

    @Option(
            names = "--state-file",
            paramLabel = "FILE",
            description = "File that preserves check results, drain state and API registrations across a restart"
                    + " that keeps the leases.")
    @Nullable
    Path stateFile;

    @Option(
            names = "--api-port",
            paramLabel = "PORT",
            description = "Port of the agent API on 127.0.0.1, or 0 for any free port. API callers get the agent's"
                    + " permissions, so an agent with credentials needs --api-token-file. Default: disabled.")
    @Nullable
    Integer apiPort;

    @Option(
            names = "--api-bind",
            paramLabel = "IP",
            split = ",",
            description =
                    "Further addresses of the agent API, such as 172.17.0.1 for containers. Needs --api-token-file.")
    List<String> apiBind = new ArrayList<>();

    @Option(
            names = "--allow-host",
            paramLabel = "NAME",
            split = ",",
            description = "Further host names by which callers reach the agent API or the Consul API.")
    List<String> allowedHosts = new ArrayList<>();

    @Option(
            names = "--api-token-file",
            paramLabel = "FILE",
            description = "File with the bearer token that API callers must send. Read at startup.")
    @Nullable
    Path apiTokenFile;

    @Option(
            names = "--docker-socket",
            paramLabel = "PATH",
            description = "Socket of a Docker engine. Registers its containers that have the label"
                    + " registry.service. Default: disabled.")
    @Nullable
    Path dockerSocket;

    @Mixin
    ConsulAgentArguments consul = new ConsulAgentArguments();

    @Override
    protected void execute() throws InterruptedException {
        exitWith(new AgentRunner(session, this).run());
    }
}
