package io.serviceregistry.node.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.command.LogEntryHeader;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.lease.LeaseExpiryCandidate;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests registry time, the replicated clock that log entries advance. */
class RegistryTimeTest {
    private final StateMachineDriver registry = StateMachineDriver.startedAt(FeatureLevel.FIRST);
    private final long start = registry.timeMillis();

    @Test
    void isSetByTheLogEntry() {
        applyEmptyEntry(registry.nextHeader(start + 50));
        assertThat(registry.timeMillis()).isEqualTo(start + 50);
    }

    @Test
    void neverGoesBack() {
        applyEmptyEntry(registry.nextHeader(start - 1));
        assertThat(registry.timeMillis()).isEqualTo(start);
        applyEmptyEntry(registry.nextHeader(Long.MIN_VALUE));
        assertThat(registry.timeMillis()).isEqualTo(start);
    }

    @Test
    void advancesByAtMostOneSecondPerEntry() {
        applyEmptyEntry(registry.nextHeader(start + 1_001));
        assertThat(registry.timeMillis()).isEqualTo(start + 1_000);
        applyEmptyEntry(registry.nextHeader(Long.MAX_VALUE));
        assertThat(registry.timeMillis()).isEqualTo(start + 2_000);
    }

    @Test
    void doesNotAdvanceIfTheEntryWasProposedInAnotherTerm() {
        LogEntryHeader next = registry.nextHeader(start + 500);
        applyEmptyEntry(new LogEntryHeader(next.term() + 1, next.logIndex(), next.term(), start + 500));
        assertThat(registry.timeMillis()).isEqualTo(start);
        applyEmptyEntry(new LogEntryHeader(next.term() + 1, next.logIndex() + 1, next.term() + 2, start + 500));
        assertThat(registry.timeMillis()).isEqualTo(start);
    }

    @Test
    void doesNotAdvanceWhileEntriesCarryTheSameTime() {
        LeaseExpiryCandidate lease = registry.register("payments/i-3");
        for (int i = 0; i < 100; i++) {
            applyEmptyEntry(registry.nextHeader(start));
            registry.expireAll();
        }
        assertThat(registry.timeMillis()).isEqualTo(start);
        assertThat(registry.seen(lease)).isEqualTo(lease);
        assertThat(registry.find("payments/i-3")).isNotNull();
    }

    @Test
    void continuesAfterARestartAndALeaderChange() {
        registry.restart();
        registry.changeLeader();
        assertThat(registry.timeMillis()).isEqualTo(start);
        registry.advance(10);
        assertThat(registry.timeMillis()).isEqualTo(start + 10);
    }

    @Test
    void timestampsTheChangesOfTheEntry() {
        registry.advance(123);
        registry.register(Fixtures.register("payments/i-3"));
        assertThat(registry.instance("payments/i-3").instance().registeredAtMillis())
                .isEqualTo(start + 123);
    }

    private void applyEmptyEntry(LogEntryHeader header) {
        registry.apply(header, List.of());
    }
}
