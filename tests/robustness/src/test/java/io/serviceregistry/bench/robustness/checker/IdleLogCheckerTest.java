package io.serviceregistry.bench.robustness.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.bench.cluster.GuaranteeViolation;
import io.serviceregistry.bench.robustness.history.ExportedLog;
import io.serviceregistry.proto.log.v1.Barrier;
import io.serviceregistry.proto.log.v1.Entry;
import io.serviceregistry.proto.log.v1.ExportedEntry;
import io.serviceregistry.proto.log.v1.LoggedCommand;
import io.serviceregistry.proto.log.v1.RegisterInstance;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class IdleLogCheckerTest {
    private static final LoggedCommand BARRIER =
            LoggedCommand.newBuilder().setBarrier(Barrier.getDefaultInstance()).build();
    private static final LoggedCommand REGISTER = LoggedCommand.newBuilder()
            .setRegister(RegisterInstance.getDefaultInstance())
            .build();

    @Test
    void acceptsHousekeepingAndWritesOutsideThePeriod() {
        assertThat(check(List.of(REGISTER, BARRIER, BARRIER, REGISTER), 0, 2)).isEmpty();
    }

    @Test
    void reportsAWriteWithinThePeriod() {
        assertThat(check(List.of(BARRIER, BARRIER, REGISTER), 0, 2)).containsExactly("MirrorOutsideLog");
    }

    @Test
    void reportsMoreHousekeepingThanAnIdleClusterNeeds() {
        assertThat(check(Collections.nCopies(100, BARRIER), 0, 99)).containsExactly("MirrorOutsideLog");
    }

    private static List<String> check(List<LoggedCommand> commands, long fromIndex, long toIndex) {
        List<ExportedEntry> entries = IntStream.range(0, commands.size())
                .mapToObj(index -> ExportedEntry.newBuilder()
                        .setIndex(index)
                        .setEntry(Entry.newBuilder().addCommands(commands.get(index)))
                        .build())
                .toList();
        RobustnessReport report = new RobustnessReport();
        IdleLogChecker.check(
                new ExportedLog("n1", List.of(), entries),
                new IdleLogChecker.Period(fromIndex, toIndex, Duration.ofSeconds(5)),
                report);
        return report.violations().stream().map(GuaranteeViolation::promise).toList();
    }
}
