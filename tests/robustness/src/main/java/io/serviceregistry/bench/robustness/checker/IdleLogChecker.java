package io.serviceregistry.bench.robustness.checker;

import io.serviceregistry.bench.robustness.history.ExportedLog;
import io.serviceregistry.proto.log.v1.LoggedCommand.CommandCase;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;

/** Checks that the Raft log of a cluster without local writes contains only the commands that the nodes issue on their own. */
public final class IdleLogChecker {
    private static final Set<CommandCase> HOUSEKEEPING = EnumSet.of(
            CommandCase.BEGIN_TERM, CommandCase.ADOPT_SETTINGS, CommandCase.BARRIER, CommandCase.COMPARE_STATES);

    /** Several times the rate of an idle cluster. It detects housekeeping commands that remote changes trigger. */
    private static final int MAX_COMMANDS_PER_SECOND = 5;

    /** A part of the log: the entries after {@code fromIndex} up to {@code toIndex}, and the time in which they were written. */
    public record Period(long fromIndex, long toIndex, Duration duration) {}

    private IdleLogChecker() {}

    /** Adds the commands of a period, in which only a remote cluster changed, and any violation to the report. */
    public static void check(ExportedLog log, Period period, RobustnessReport report) {
        if (log.stateIndex() > period.fromIndex()) {
            report.addUndecided("the local log starts after entry " + period.fromIndex());
            return;
        }
        Map<CommandCase, Integer> commands = new EnumMap<>(CommandCase.class);
        log.entries().stream()
                .filter(entry -> entry.getIndex() > period.fromIndex() && entry.getIndex() <= period.toIndex())
                .flatMap(entry -> entry.getEntry().getCommandsList().stream())
                .forEach(command -> commands.merge(command.getCommandCase(), 1, Integer::sum));
        int total = commands.values().stream().mapToInt(Integer::intValue).sum();
        report.count("local commands during the remote's peak load", total == 0 ? "none" : commands);
        if (!HOUSEKEEPING.containsAll(commands.keySet())
                || total > MAX_COMMANDS_PER_SECOND * (period.duration().toSeconds() + 1)) {
            report.violated("MirrorOutsideLog", "the local log gained " + commands + " while only the remote changed");
        }
    }
}
