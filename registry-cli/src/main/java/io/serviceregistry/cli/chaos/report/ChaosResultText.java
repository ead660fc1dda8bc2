package io.serviceregistry.cli.chaos.report;

import io.serviceregistry.cli.chaos.application.ApplicationReport;
import io.serviceregistry.cli.chaos.application.ChaosRemedy;
import io.serviceregistry.cli.chaos.application.ChaosTimeline;
import io.serviceregistry.cli.chaos.application.FaultOutcome;
import io.serviceregistry.cli.chaos.probe.ProbeSummary;
import io.serviceregistry.cli.output.HumanDuration;
import io.serviceregistry.cli.output.Terminal;
import io.serviceregistry.cli.output.TerminalEscaper;
import io.serviceregistry.cli.output.TextTable;
import io.serviceregistry.cli.time.RunClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Prints the result of a chaos run for a terminal. */
public final class ChaosResultText {
    private ChaosResultText() {}

    public static void print(ChaosResult result, Terminal terminal) {
        TextTable table = new TextTable("WHAT", "HOW OFTEN");
        result.registry().counts().forEach((item, count) -> table.row(item, String.format(Locale.ROOT, "%,d", count)));
        terminal.print(table);
        ApplicationReport application = result.application();
        boolean judged = application != null && application.plan().isJudged();
        if (application != null && judged && !application.faults().isEmpty()) {
            printFaults(application.faults(), terminal);
        }
        result.registry().skipped().forEach(item -> terminal.print("SKIPPED: " + item));
        result.registry().violations().forEach(item -> terminal.print("VIOLATION " + item));
        terminal.print((judged ? "REGISTRY " : "") + result.registryVerdict());
        if (application != null && judged) {
            terminal.print("APPLICATION " + application.verdict().text() + ": "
                    + TerminalEscaper.escape(application.summary()));
            application.gaps().describe().forEach(gap -> terminal.print("NOT COVERED: " + TerminalEscaper.escape(gap)));
        }
        terminal.print("To repeat this run: " + result.repeatCommand());
    }

    static String describe(ChaosTimeline.Absence absence) {
        ChaosTimeline.Change returned = absence.returned();
        String left = ChaosTimeline.nameOf(absence.key(), absence.container()) + " left discovery at "
                + RunClock.timeOfDay(absence.leftMillis()) + " (" + absence.status() + ')';
        if (returned == null) {
            return left + ", and did not return";
        }
        return left + ", and returned at " + RunClock.timeOfDay(returned.atMillis())
                + (returned.key().equals(absence.key())
                        ? ""
                        : " as " + returned.key().instanceId());
    }

    static String diagnosis(ChaosRemedy remedy) {
        return "The " + remedy.culprit() + " is at fault. " + remedy.title() + '.';
    }

    static String advice(ChaosRemedy remedy) {
        return remedy.advice() + " See " + remedy.manual();
    }

    static String gapOf(ProbeSummary probe) {
        return probe.calls() == 0 ? "-" : HumanDuration.format(Duration.ofMillis(probe.longestGapMillis()));
    }

    private static void printFaults(List<FaultOutcome> outcomes, Terminal terminal) {
        TextTable table =
                new TextTable("#", "START (UTC)", "RESULT", "CALLS", "FAILED", "SLOW", "LONGEST GAP", "FAULT");
        Set<ChaosRemedy> explained = EnumSet.noneOf(ChaosRemedy.class);
        List<String> notes = new ArrayList<>();
        for (FaultOutcome outcome : outcomes) {
            ProbeSummary probe = outcome.probe();
            table.row(
                    outcome.fault().number(),
                    RunClock.timeOfDay(outcome.startMillis()),
                    outcome.verdict().text(),
                    probe.calls(),
                    probe.failed(),
                    probe.slow(),
                    gapOf(probe),
                    outcome.fault().description());
            String prefix = "Fault " + outcome.fault().number() + ": ";
            outcome.absences().forEach(absence -> notes.add(prefix + describe(absence)));
            outcome.findings().forEach(finding -> notes.add(prefix + finding.observed()));
            outcome.findRemedy().ifPresent(remedy -> {
                notes.add("  " + diagnosis(remedy));
                if (explained.add(remedy)) {
                    notes.add("  " + advice(remedy));
                }
            });
        }
        terminal.print("");
        terminal.print(table);
        notes.forEach(note -> terminal.print(TerminalEscaper.escape(note)));
        terminal.print("");
    }
}
