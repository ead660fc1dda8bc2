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
            names = {"-y", "--yes"},
            description =
                    "Proceed even if a service loses its last healthy instance. Otherwise a terminal asks, and a script fails.")
    private boolean yes;

    boolean isDryRun() {
        return dryRun;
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
        boolean needsConsent = !emptied.isEmpty() && !dryRun && !yes;
        boolean asks = needsConsent && session.terminal().canAsk();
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
            if (asks || !needsConsent) {
                out.accept("Warning: This leaves no healthy instance in " + names + '.');
            }
            if (needsConsent && !(asks && session.terminal().confirm("Continue?"))) {
                throw new CliException(
                        CliExitCode.FAILED,
                        ErrorReason.LAST_HEALTHY_INSTANCE.name(),
                        "nothing was changed: no healthy instance would be left in " + names
                                + (asks ? "" : "; --yes proceeds anyway"));
            }
        }
        return TrafficSplitJson.of(traffic).set("affected_services", report.json());
    }

    /** Returns true if the write must be conditional, because the user has not agreed to leave a service without a healthy instance. */
    boolean isConditional(List<ServiceImpact> previewed) {
        return !yes && previewed.stream().noneMatch(ServiceImpact::empties);
    }
}
