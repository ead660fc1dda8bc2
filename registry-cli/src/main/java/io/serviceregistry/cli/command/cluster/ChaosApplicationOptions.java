package io.serviceregistry.cli.command.cluster;

import io.serviceregistry.cli.chaos.application.ApplicationPlan;
import io.serviceregistry.cli.chaos.application.CallLimit;
import io.serviceregistry.cli.chaos.application.ChaosThresholds;
import io.serviceregistry.cli.chaos.application.FaultScope;
import io.serviceregistry.cli.chaos.application.OutageEvent;
import io.serviceregistry.cli.chaos.probe.ApplicationProbe;
import io.serviceregistry.cli.chaos.probe.ProbeLoop;
import io.serviceregistry.cli.chaos.probe.ShellCommandProbe;
import io.serviceregistry.cli.chaos.probe.UrlProbe;
import io.serviceregistry.cli.chaos.report.ChaosReportFiles;
import io.serviceregistry.cli.command.option.NamespaceOption;
import io.serviceregistry.cli.compose.ContainerFault;
import io.serviceregistry.cli.output.HumanDuration;
import io.serviceregistry.internal.ShellQuoting;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of {@code chaos} that test the user's application. */
final class ChaosApplicationOptions {
    private static final Set<String> NEED_PROBE = Set.of(
            "--probe-rate",
            "--probe-timeout",
            "--slow",
            "--max-failed",
            "--max-failed-in-crash",
            "--max-slow",
            "--max-gap");
    private static final Set<String> NEED_SERVICES = Set.of("--scope", "--meanwhile");

    @CommandLine.Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandLine.Model.CommandSpec spec;

    @Option(
            names = {"--services", "--service"},
            split = "\\s*,\\s*",
            splitSynopsisLabel = ",",
            paramLabel = "NAME",
            description = "Compose services of your application that faults may hit.")
    private List<String> services = new ArrayList<>();

    @Option(
            names = "--scope",
            split = "\\s*,\\s*",
            splitSynopsisLabel = ",",
            paramLabel = "SCOPE",
            defaultValue = "replica",
            description =
                    "What a fault hits among --services: replica, zone, or both in turn. Default: ${DEFAULT-VALUE}.")
    private List<FaultScope> scopes = new ArrayList<>();

    @Option(
            names = "--meanwhile",
            split = "\\s*,\\s*",
            splitSynopsisLabel = ",",
            paramLabel = "EVENT",
            defaultValue = "nothing",
            description =
                    "What happens to --services during quorum and outage: nothing, start, kill, or several in turn. Default: ${DEFAULT-VALUE}.")
    private List<OutageEvent> meanwhile = new ArrayList<>();

    @Mixin
    private NamespaceOption namespace = new NamespaceOption();

    @Option(
            names = "--probe",
            paramLabel = "URL",
            description = "URL of your application, which must respond to GET with 2xx.")
    private @Nullable String url;

    @Option(
            names = "--probe-command",
            paramLabel = "COMMAND",
            description = "Shell command that calls your application, and must exit with 0.")
    private @Nullable String command;

    @Option(names = "--probe-rate", paramLabel = "N", description = "Calls per second. Default: 10.")
    private int rate = 10;

    @Option(
            names = "--probe-timeout",
            paramLabel = "DURATION",
            description = "Time after which a call has failed. Default: 5s.")
    private Duration timeout = Duration.ofSeconds(5);

    @Option(names = "--slow", paramLabel = "DURATION", description = "Time after which a call is slow. Default: 1s.")
    private Duration slow = Duration.ofSeconds(1);

    @Option(
            names = "--baseline",
            paramLabel = "DURATION",
            description = "How long to probe before the first fault. Default: 10s.")
    private Duration baseline = Duration.ofSeconds(10);

    @Option(
            names = "--max-failed",
            paramLabel = "LIMIT",
            description = "Failed calls allowed per fault, as a number or a percentage. Default: 0.")
    private String maxFailed = "0";

    @Option(
            names = "--max-failed-in-crash",
            paramLabel = "LIMIT",
            description =
                    "Failed calls allowed if the fault kills or pauses your containers. Default: three times --probe-rate,"
                            + " at least 30, but none that hangs or that fails after the instance has left discovery.")
    private @Nullable String maxFailedInCrash;

    @Option(names = "--max-slow", paramLabel = "LIMIT", description = "Slow calls allowed per fault. Default: 25%%.")
    private String maxSlow = "25%";

    @Option(
            names = "--max-gap",
            paramLabel = "DURATION",
            description = "Longest time allowed without a successful call. Default: 5s.")
    private Duration maxGap = Duration.ofSeconds(5);

    @Option(
            names = "--max-recovery",
            paramLabel = "DURATION",
            description =
                    "Time allowed until calls succeed and all instances are back, also at the start. Default: 60s.")
    private Duration maxRecovery = Duration.ofSeconds(60);

    @Option(
            names = "--report",
            paramLabel = "FILE",
            description = "Write an HTML report with a timeline to this file, after every fault.")
    private @Nullable Path report;

    @Option(
            names = "--junit",
            paramLabel = "FILE",
            description = "Write JUnit XML with one test case per fault to this file, after every fault.")
    private @Nullable Path junit;

    @Option(
            names = "--record",
            hidden = true,
            paramLabel = "FILE",
            description = "Write the evidence of each fault to this file, in an internal format.")
    private @Nullable Path recording;

    /** Validates the options, given the kinds of fault that the user has named. */
    ApplicationPlan toPlan(List<ContainerFault> kinds) {
        require(url == null || command == null, "--probe and --probe-command exclude each other");
        ApplicationProbe probe = command == null ? null : new ShellCommandProbe(command);
        if (url != null) {
            probe = new UrlProbe(url);
        }
        for (CommandLine.Model.OptionSpec option : givenOptions()) {
            String name = option.longestName();
            require(probe != null || !NEED_PROBE.contains(name), name + " needs --probe or --probe-command");
            require(!services.isEmpty() || !NEED_SERVICES.contains(name), name + " needs --services");
        }
        kinds.forEach(kind ->
                require(!kind.hitsApplication() || !services.isEmpty(), "the fault " + kind + " needs --services"));
        boolean outage = kinds.stream().anyMatch(ContainerFault::stopsRegistry);
        require(!scopes.isEmpty() && !meanwhile.isEmpty(), "--scope and --meanwhile need a value");
        require(
                outage || kinds.isEmpty() || meanwhile.equals(List.of(OutageEvent.NOTHING)),
                "--meanwhile needs the fault quorum or outage");
        require(
                baseline.toSeconds() >= 1,
                "--baseline: " + HumanDuration.format(baseline) + " (expected: at least 1s)");
        requireWritable("--report", report);
        requireWritable("--junit", junit);
        requireWritable("--record", recording);
        require(report == null || !report.equals(junit), "--report and --junit need different files");
        return new ApplicationPlan(
                probe != null || !services.isEmpty() || report != null || junit != null || outage,
                services,
                scopes,
                meanwhile,
                namespace.value(),
                probe == null ? null : new ProbeLoop.Settings(probe, rate, timeout, slow),
                baseline,
                new ChaosThresholds(
                        CallLimit.parse("--max-failed", maxFailed),
                        maxFailedInCrash == null
                                ? ChaosThresholds.defaultFailedInCrash(rate)
                                : CallLimit.parse("--max-failed-in-crash", maxFailedInCrash),
                        maxFailedInCrash != null,
                        CallLimit.parse("--max-slow", maxSlow),
                        maxGap,
                        maxRecovery));
    }

    ChaosReportFiles newReportFiles() {
        return new ChaosReportFiles(report, junit, recording);
    }

    /** Returns the given options as text for a command line, each preceded by a space. */
    String asArguments() {
        return givenOptions().stream()
                .flatMap(option -> option.originalStringValues().stream()
                        .map(value -> ' ' + option.longestName() + ' ' + ShellQuoting.quoteIfNeeded(value)))
                .collect(Collectors.joining());
    }

    private List<CommandLine.Model.OptionSpec> givenOptions() {
        return spec.options().stream()
                .filter(option -> !option.originalStringValues().isEmpty())
                .toList();
    }

    private static void requireWritable(String option, @Nullable Path file) {
        require(
                file == null || canWrite(file),
                option + ": '" + file + "' (expected: a writable file in an existing directory)");
    }

    private static boolean canWrite(Path file) {
        if (Files.exists(file)) {
            return !Files.isDirectory(file) && Files.isWritable(file);
        }
        Path directory = file.toAbsolutePath().getParent();
        return directory != null && Files.isDirectory(directory) && Files.isWritable(directory);
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }
}
