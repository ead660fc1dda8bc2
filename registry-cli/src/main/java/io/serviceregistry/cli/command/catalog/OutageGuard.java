package io.serviceregistry.cli.command.catalog;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.output.TerminalEscaper;
import io.serviceregistry.cli.output.json.TrafficSplitJson;
import io.serviceregistry.cli.output.text.TrafficSplitFormatter;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.ServiceImpact;
import io.serviceregistry.client.TrafficPreview;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options and the confirmation of a command that may leave a service without a healthy instance. */
final class OutageGuard {
    @Option(names = "--dry-run", description = "Show the effect, and change nothing.")
    private boolean dryRun;

    @Option(
            names = "--if-available",
            description =
                    "Fail instead of leaving a service without a healthy instance. Otherwise a terminal asks, and a script gets a warning.")
    private boolean ifAvailable;

    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask for confirmation.")
    private boolean yes;

    boolean isDryRun() {
        return dryRun;
    }

    /** Returns true if the options need a cluster that can preview and reject the write. */
    boolean isRequested() {
        return dryRun || ifAvailable;
    }

    /** Reports the affected services and where their calls go, and returns both as JSON fields. Throws if the write must not take place. */
    ObjectNode review(
            CliInvocationContext session,
            TrafficPreview<?> traffic,
            List<ServiceImpact> services,
            List<String> warnings) {
        ImpactReport report = new ImpactReport(session.client(), services);
        List<String> emptied = services.stream()
                .filter(ServiceImpact::empties)
                .map(ImpactReport::name)
                .toList();
        boolean asks = !emptied.isEmpty() && !isRequested() && mayAsk(session);
        // In JSON mode, standard error has only the error object, unless a person must decide.
        Consumer<String> out = dryRun && !session.isJson()
                ? session.terminal()::print
                : asks ? session.terminal()::notice : session::noticeUnlessJson;
        report.lines().forEach(out);
        if (!services.isEmpty() && !traffic.splits().isEmpty()) {
            out.accept("");
        }
        TrafficSplitFormatter.lines(traffic).forEach(out);
        Stream.concat(TrafficSplitFormatter.warnings(traffic).stream(), warnings.stream())
                .forEach(warning -> out.accept(TerminalEscaper.escape("Warning: " + warning)));
        if (!emptied.isEmpty()) {
            String names = ImpactReport.abbreviate(emptied);
            if (!ifAvailable) {
                out.accept("Warning: This leaves no healthy instance in " + names + '.');
            }
            if (ifAvailable || (asks && !session.terminal().confirm("Continue?"))) {
                throw new CliException(
                        CliExitCode.FAILED,
                        ErrorReason.LAST_HEALTHY_INSTANCE.name(),
                        "nothing was changed: no healthy instance would be left in " + names);
            }
        }
        return TrafficSplitJson.of(traffic).set("affected_services", report.json());
    }

    /** Returns true if the write must be conditional. It is also conditional if a person was not asked only because the preview was harmless. */
    boolean isConditional(CliInvocationContext session, List<ServiceImpact> previewed) {
        return ifAvailable || (mayAsk(session) && previewed.stream().noneMatch(ServiceImpact::empties));
    }

    private boolean mayAsk(CliInvocationContext session) {
        return !yes && session.terminal().canAsk();
    }
}
