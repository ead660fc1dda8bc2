package io.serviceregistry.node.core.catalog.state;

import static io.serviceregistry.node.testkit.AuthFixtures.ADDRESS;
import static io.serviceregistry.node.testkit.AuthFixtures.by;
import static io.serviceregistry.node.testkit.AuthFixtures.byOperator;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.serviceregistry.node.core.catalog.ChangeHistoryRecord;
import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.command.SetOverride;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.Barrier;
import io.serviceregistry.node.core.command.LogEntryHeader;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.permission.CallerIdentity;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pcollections.TreePMap;

/** Tests the content and the size limits of the change history. */
class ChangeHistoryTableTest {
    private final ChangeHistoryTable history = new ChangeHistoryTable(TreePMap.empty());

    @ParameterizedTest
    @CsvSource({"9, 4000", "10, 2500"})
    void fromLevel10AWideOverrideRecordsAShareOfEachService(int level, long share) {
        RegistryState machine = new RegistryState(
                StateMachineDriver.startedAt(FeatureLevel.FIRST).image());
        for (int i = 0; i <= 12_000; i++) {
            machine.apply(LoggedCommand.internal(
                    Fixtures.register(Fixtures.inZone("a", Fixtures.spec("s" + i / 4_000 + "/i" + i)))));
        }
        machine.apply(LoggedCommand.internal(
                new RaiseFeatureLevel(machine.image().scalars().term(), level)));

        machine.apply(LoggedCommand.internal(Fixtures.override(Fixtures.zone("a"), DeclaredInstanceStatus.DRAINING)));

        Map<String, Long> counts = machine.image().history().values().stream()
                .collect(Collectors.groupingBy(each -> each.key().service().service(), Collectors.counting()));
        assertThat(counts).isEqualTo(Map.of("s0", share, "s1", share, "s2", share, "s3", 1L));
    }

    @Test
    void recordsCallerAndReasonFromItsFeatureLevel() {
        StateMachineDriver registry = StateMachineDriver.startedAt(FeatureLevel.FIRST);
        registry.registerMany("payments", 1, 1_000, 0);
        registry.apply(new RaiseFeatureLevel(registry.term(), FeatureLevel.ACCESS_CONTROL));
        InstanceKey key = Fixtures.key("payments/i-0");
        registry.apply(
                new LogEntryHeader(1, registry.image().logIndex() + 1, 1, 0, 77),
                List.of(
                        by(
                                CallerIdentity.anonymous(ADDRESS),
                                new UpdateInstance(key, 0, 0, DeclaredInstanceStatus.DRAINING, null, null, 0)),
                        byOperator(new SetOverride(
                                OverrideScope.of(key.service()), DeclaredInstanceStatus.DOWN, "disk", "", 0))));
        registry.advance(1_000);
        registry.expireAll();

        assertThat(registry.image().history().values())
                .extracting(
                        ChangeHistoryRecord::reason,
                        ChangeHistoryRecord::caller,
                        ChangeHistoryRecord::address,
                        ChangeHistoryRecord::detail,
                        ChangeHistoryRecord::wallMillis)
                .containsExactly(
                        tuple(ChangeReason.UPDATED, "anonymous", ADDRESS, "status UP to DRAINING", 77L),
                        tuple(ChangeReason.OVERRIDDEN, "operator:root", ADDRESS, "DOWN for the service: disk", 77L),
                        tuple(ChangeReason.EXPIRED, "", "", "", 0L));
    }

    @Test
    void aFlappingServiceEvictsOnlyItsOwnRecords() {
        appendChange(history, "quiet/i");
        IntStream.range(0, ChangeHistoryTable.MAX_PER_SERVICE + 10).forEach(i -> appendChange(history, "flaps/i"));

        assertThat(history.records())
                .hasSize(ChangeHistoryTable.MAX_PER_SERVICE + 1)
                .containsKeys(1L, 12L)
                .doesNotContainKey(11L);
    }

    @Test
    void evictsTheOldestRecordsEvenAfterARestart() {
        IntStream.rangeClosed(0, ChangeHistoryTable.MAX_RECORDS).forEach(i -> appendChange(history, i % 100 + "/i"));
        ChangeHistoryTable restarted = new ChangeHistoryTable(history.records());
        appendChange(history, "a/i");
        appendChange(restarted, "a/i");

        assertThat(history.records().size()).isEqualTo(ChangeHistoryTable.MAX_RECORDS);
        assertThat(history.records().firstKey()).isEqualTo(3);
        assertThat(restarted.sum()).isEqualTo(history.sum());
    }

    @Test
    void limitsTheTotalNumberOfCharacters() {
        IntStream.range(0, 10)
                .forEach(i -> appendChange(history, "a/" + "x".repeat(ChangeHistoryTable.MAX_CHARACTERS / 4)));

        assertThat(history.records().keySet()).containsExactly(8L, 9L, 10L);
    }

    private static void appendChange(ChangeHistoryTable history, String path) {
        history.append(
                List.of(new InstanceChange(Fixtures.key(path), null, null, ChangeReason.EXPIRED)),
                1,
                LoggedCommand.internal(new Barrier()),
                0,
                FeatureLevel.NEWEST);
    }
}
