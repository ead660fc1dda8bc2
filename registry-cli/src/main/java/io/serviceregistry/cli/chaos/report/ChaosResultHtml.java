package io.serviceregistry.cli.chaos.report;

import com.samskivert.mustache.Mustache;
import io.serviceregistry.cli.chaos.application.ApplicationReport;
import io.serviceregistry.cli.chaos.application.ChaosRemedy;
import io.serviceregistry.cli.chaos.application.FaultOutcome;
import io.serviceregistry.cli.chaos.probe.ProbeLoop;
import io.serviceregistry.cli.chaos.probe.ProbeSummary;
import io.serviceregistry.cli.time.RunClock;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/** Renders the result of a chaos run as one HTML page without scripts or external files. The template escapes every value. */
public final class ChaosResultHtml {
    private ChaosResultHtml() {}

    /** Renders a result that has a report of the application. */
    public static String render(ChaosResult result) throws IOException {
        try (InputStream template = Objects.requireNonNull(ChaosResultHtml.class.getResourceAsStream("report.html"))) {
            return Mustache.compiler()
                    .emptyStringIsFalse(true)
                    .compile(new String(template.readAllBytes(), StandardCharsets.UTF_8))
                    .execute(variables(result, Objects.requireNonNull(result.application())));
        }
    }

    private static Map<String, Object> variables(ChaosResult result, ApplicationReport report) {
        ProbeLoop.Settings probe = report.plan().probe();
        String cleanStyle = result.baselineFailed() || !result.isComplete() ? "not_judged" : "passed";
        Map<String, Object> page = new HashMap<>();
        page.put("seed", result.seed());
        page.put("started", Instant.ofEpochSecond(report.startMillis() / 1000).toString());
        page.put("probe", probe == null ? "" : probe.probe().description());
        page.put(
                "application",
                Map.of("style", report.verdict().id(), "text", report.verdict().text() + ": " + report.summary()));
        page.put(
                "registry",
                Map.of("style", result.registry().isClean() ? cleanStyle : "failed", "text", result.registryVerdict()));
        page.put("incomplete", !result.isComplete());
        page.put("gaps", report.gaps().describe());
        page.put("violations", result.registry().violations());
        page.put("skipped", result.registry().skipped());
        page.put(
                "counts",
                result.registry().counts().entrySet().stream()
                        .map(count -> Map.of("name", count.getKey(), "count", count.getValue()))
                        .toList());
        page.put("timeline", new TimelineChart(report).variables());
        page.put("baseline", calls(report.baseline()));
        page.put("faults", report.faults().stream().map(ChaosResultHtml::fault).toList());
        page.put(
                "remedies",
                report.faults().stream()
                        .flatMap(outcome -> outcome.findings().stream())
                        .map(FaultOutcome.Finding::remedy)
                        .distinct()
                        .map(ChaosResultHtml::remedy)
                        .toList());
        page.put("repeat", result.repeatCommand());
        return page;
    }

    private static Map<String, Object> fault(FaultOutcome outcome) {
        Map<String, Object> row = new HashMap<>(calls(outcome.probe()));
        Long eventMillis = outcome.eventMillis();
        row.put("number", outcome.fault().number());
        row.put(
                "description",
                outcome.fault().description() + (eventMillis == null ? "" : " at " + RunClock.timeOfDay(eventMillis)));
        row.put("from", RunClock.timeOfDay(outcome.startMillis()));
        row.put("to", RunClock.timeOfDay(outcome.revertedMillis()));
        row.put("style", outcome.verdict().id());
        row.put("verdict", outcome.verdict().text());
        row.put(
                "absences",
                outcome.absences().isEmpty() && !outcome.fault().containers().isEmpty()
                        ? List.of("No instance left discovery")
                        : outcome.absences().stream()
                                .map(ChaosResultText::describe)
                                .toList());
        row.put(
                "findings",
                outcome.findings().stream().map(FaultOutcome.Finding::observed).toList());
        row.put(
                "diagnosis",
                outcome.findRemedy().map(ChaosResultHtml::remedy).stream().toList());
        return row;
    }

    private static Map<String, Object> calls(ProbeSummary probe) {
        return Map.of(
                "calls",
                probe.calls(),
                "failed",
                probe.failed(),
                "slow",
                probe.slow(),
                "gap",
                ChaosResultText.gapOf(probe),
                "failuresTitle",
                probe.failed() > probe.failures().size()
                        ? "The first " + probe.failures().size() + " failed calls"
                        : "Failed calls",
                "failures",
                probe.failures().stream()
                        .map(call -> RunClock.timeOfDay(call.startMillis()) + ", " + call.durationMillis() + " ms: "
                                + call.error())
                        .collect(Collectors.joining("\n")));
    }

    private static Map<String, String> remedy(ChaosRemedy remedy) {
        return Map.of(
                "id",
                remedy.id(),
                "culprit",
                remedy.culprit(),
                "title",
                remedy.title(),
                "advice",
                remedy.advice(),
                "manual",
                remedy.manual());
    }
}
