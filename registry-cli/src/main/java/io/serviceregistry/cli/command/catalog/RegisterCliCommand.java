package io.serviceregistry.cli.command.catalog;

import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.option.InstanceSpecArguments;
import io.serviceregistry.cli.command.option.ProbeOptions;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.cli.output.text.InstanceFormatter;
import io.serviceregistry.client.GrantedLease;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.RegisterCondition;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code register} command, which registers an instance once, or keeps it registered while a process runs. */
@Command(
        name = "register",
        description = {
            "Register an instance and print its lease.",
            "With --keep-alive, keeps running, renews the lease, and deregisters the instance on"
                    + " exit. With a COMMAND, does so for as long as the command runs."
        })
public final class RegisterCliCommand extends CliCommand {
    private static final Duration DEFAULT_DRAIN = Duration.ofSeconds(2);

    @Spec
    private @Nullable CommandSpec command;

    @Mixin
    private InstanceSpecArguments arguments = new InstanceSpecArguments();

    @Mixin
    private ProbeOptions probes = new ProbeOptions();

    @Option(names = "--if-absent", description = "Fail if the instance is already registered, instead of replacing it.")
    private boolean ifAbsent;

    @Option(
            names = "--keep-alive",
            description = "Renew the lease until interrupted or until COMMAND exits, then deregister.")
    private boolean keepAlive;

    @Option(
            names = "--no-port-check",
            description = "Report UP at once. By default, the instance of a COMMAND is STARTING until its primary"
                    + " endpoint accepts connections.")
    private boolean noPortCheck;

    @Option(
            names = "--drain",
            paramLabel = "DURATION",
            description = "Time for which the instance is DRAINING before COMMAND gets SIGTERM. Default: 2s.")
    private @Nullable Duration drain;

    @Option(
            names = "--crash-file",
            paramLabel = "FILE",
            description = "With --keep-alive, report a crash on exit if FILE has any text, which becomes the reason.")
    private @Nullable Path crashFile;

    @Parameters(
            index = "1..*",
            arity = "0..*",
            paramLabel = "COMMAND",
            description = "Command to run while the instance is registered, given after --. Requires --keep-alive."
                    + " registryctl exits with the command's exit code.")
    private List<String> program = new ArrayList<>();

    @Override
    protected void execute() throws IOException {
        if (!keepAlive && !program.isEmpty()) {
            throw new ParameterException(
                    Objects.requireNonNull(command).commandLine(),
                    "a COMMAND needs --keep-alive: " + String.join(" ", program));
        }
        if (crashFile != null && !keepAlive) {
            throw new ParameterException(
                    Objects.requireNonNull(command).commandLine(), "--crash-file needs --keep-alive");
        }
        if (drain != null && program.isEmpty()) {
            throw new ParameterException(Objects.requireNonNull(command).commandLine(), "--drain needs a COMMAND");
        }
        InstanceSpec spec = arguments.spec(probes, keepAlive);
        if (!session.isJson() && spec.tags().stream().anyMatch(tag -> tag.contains(",") && !tag.contains("="))) {
            session.terminal().notice("warning: --tag has a comma, and is read as one tag (for several, repeat --tag)");
        }
        if (keepAlive) {
            warnIfOptionsFollowProgram();
            boolean checkPort = !program.isEmpty() && !noPortCheck;
            Duration delay = drain == null ? DEFAULT_DRAIN : drain;
            exitWith(new KeepAliveRunner(session, spec, ifAbsent, checkPort, delay, crashFile).run(program));
            return;
        }
        GrantedLease lease =
                session.client().register(spec, ifAbsent ? RegisterCondition.ifAbsent() : RegisterCondition.none());
        session.print(
                WriteResultJson.registered(spec, lease.leaseId(), lease.revision()),
                "Registered " + spec.key() + ": lease " + lease.leaseId() + ", revision " + lease.revision() + "; "
                        + InstanceFormatter.ttl(spec.lease()));
    }

    /** Warns because the {@code -n 5} of a program selects a namespace, unless {@code --} precedes the program. */
    private void warnIfOptionsFollowProgram() {
        List<String> words = Objects.requireNonNull(command)
                .root()
                .commandLine()
                .getParseResult()
                .originalArgs();
        if (!words.subList(words.size() - program.size(), words.size()).equals(program)) {
            session.terminal()
                    .notice(
                            "warning: options after COMMAND are read by registryctl (to pass them on, put -- before COMMAND)");
        }
    }
}
