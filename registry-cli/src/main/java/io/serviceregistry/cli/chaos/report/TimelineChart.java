package io.serviceregistry.cli.chaos.report;

import io.serviceregistry.cli.chaos.application.ApplicationReport;
import io.serviceregistry.cli.chaos.application.ApplicationVerdict;
import io.serviceregistry.cli.chaos.application.ChaosTimeline;
import io.serviceregistry.cli.chaos.application.FaultOutcome;
import io.serviceregistry.cli.chaos.application.InjectedFault;
import io.serviceregistry.cli.chaos.probe.ProbeLoop;
import io.serviceregistry.cli.time.RunClock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Lays out the timeline of the HTML report, as template variables. Positions are percentages of the run. */
final class TimelineChart {
    private static final int PIXELS_PER_SECOND = 2;
    private static final int MIN_PIXELS = 760;
    private static final int PIXELS_PER_TICK = 90;
    private static final long TICK_UNIT_MILLIS = 10_000;

    private final ApplicationReport report;
    private final long lengthMillis;

    TimelineChart(ApplicationReport report) {
        this.report = report;
        this.lengthMillis = Math.max(1, report.endMillis() - report.startMillis());
    }

    Map<String, Object> variables() {
        List<Object> rows = new ArrayList<>();
        List<Map<String, Object>> faults =
                report.faults().stream().map(this::faultBar).toList();
        rows.add(row("Faults", "", faults));
        if (!report.seconds().isEmpty()) {
            rows.add(row("Probe calls", "tall", probeBars()));
        }
        rows.add(row(
                "Leader",
                "",
                report.leaders().stream()
                        .map(leader ->
                                bar(leader.fromMillis(), leader.toMillis(), "leader", leader.node(), leader.node()))
                        .toList()));
        report.instances().stream()
                .collect(Collectors.groupingBy(ChaosTimeline.Change::key, TreeMap::new, Collectors.toList()))
                .forEach((key, changes) -> rows.add(row(
                        ChaosTimeline.nameOf(
                                key, changes.get(changes.size() - 1).container()),
                        "",
                        instanceBars(changes))));
        long pixels = Math.max(MIN_PIXELS, lengthMillis / 1000 * PIXELS_PER_SECOND);
        return Map.of("rows", rows, "bands", faults, "ticks", ticks(pixels / PIXELS_PER_TICK), "pixels", pixels);
    }

    private Map<String, Object> faultBar(FaultOutcome outcome) {
        InjectedFault fault = outcome.fault();
        Map<String, Object> bar = bar(
                outcome.startMillis(),
                outcome.revertedMillis(),
                outcome.verdict() == ApplicationVerdict.FAILED ? "bad" : "fault",
                fault.number() + " " + fault.kind().optionName(),
                fault.description());
        bar.put("anchor", "fault-" + fault.number());
        return bar;
    }

    /** Draws the slow calls over all calls, and the failed ones over both. */
    private List<Map<String, Object>> probeBars() {
        List<Map<String, Object>> bars = new ArrayList<>();
        for (ProbeLoop.Second second : report.seconds()) {
            bars.add(probeBar(second, "good", second.calls()));
            if (second.slow() > 0) {
                bars.add(probeBar(second, "warn", second.slow() + second.failed()));
            }
            if (second.failed() > 0) {
                bars.add(probeBar(second, "bad", second.failed()));
            }
        }
        return bars;
    }

    private Map<String, Object> probeBar(ProbeLoop.Second second, String style, int calls) {
        Map<String, Object> bar = bar(
                second.startMillis(),
                second.startMillis() + 1000,
                style,
                "",
                second.calls() + " calls, " + second.failed() + " failed, " + second.slow() + " slow");
        bar.put("height", 100 * calls / second.calls());
        return bar;
    }

    private List<Map<String, Object>> instanceBars(List<ChaosTimeline.Change> changes) {
        List<Map<String, Object>> bars = new ArrayList<>();
        for (int i = 0; i < changes.size(); i++) {
            ChaosTimeline.Change change = changes.get(i);
            long untilMillis = i + 1 < changes.size() ? changes.get(i + 1).atMillis() : report.endMillis();
            String absent = change.status().equals(ChaosTimeline.REMOVED) ? "gone" : "warn";
            bars.add(bar(
                    change.atMillis(),
                    untilMillis,
                    change.discoverable() ? "good" : absent,
                    change.discoverable() ? change.status() : "",
                    change.status()));
        }
        return bars;
    }

    private List<Object> ticks(long count) {
        long step = (lengthMillis / count / TICK_UNIT_MILLIS + 1) * TICK_UNIT_MILLIS;
        List<Object> ticks = new ArrayList<>();
        for (long at = (report.startMillis() / step + 1) * step; at < report.endMillis(); at += step) {
            ticks.add(Map.of(
                    "left",
                    percent(at - report.startMillis()),
                    "label",
                    RunClock.timeOfDay(at).replace(".0", "")));
        }
        return ticks;
    }

    private Map<String, Object> bar(long fromMillis, long toMillis, String style, String label, String title) {
        long from = Math.max(fromMillis, report.startMillis());
        return new HashMap<>(Map.of(
                "left",
                percent(from - report.startMillis()),
                "width",
                percent(Math.min(toMillis, report.endMillis()) - from),
                "height",
                100,
                "style",
                style,
                "label",
                label,
                "anchor",
                "",
                "title",
                RunClock.timeOfDay(fromMillis) + " to " + RunClock.timeOfDay(toMillis) + ": " + title));
    }

    private static Map<String, Object> row(String name, String style, List<Map<String, Object>> bars) {
        return Map.of("name", name, "style", style, "bars", bars);
    }

    private String percent(long millis) {
        return String.format(Locale.ROOT, "%.3f", 100.0 * Math.max(0, millis) / lengthMillis);
    }
}
