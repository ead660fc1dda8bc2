package io.serviceregistry.node.core.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.LogEntryHeader;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.kernel.CompletedRequest;
import io.serviceregistry.node.core.kv.KeyChangeIndex;
import io.serviceregistry.node.core.state.RegistryState.ApplyResult;
import io.serviceregistry.node.testkit.ChangeSetReplay;
import io.serviceregistry.node.testkit.RandomLog;
import io.serviceregistry.node.testkit.RandomLog.LogEntry;
import io.serviceregistry.node.testkit.SeededProperty;
import io.serviceregistry.node.testkit.StateInvariants;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;

/** Checks the invariants of the state machine on seeded random logs. */
class RegistryStatePropertyTest {
    private static final int SEEDS = 10;
    private static final int ENTRIES = 400;
    private static final String LOOKUP_CACHES = ".*\\.last(Key|Value|Service)|.*\\.expiredIndex\\.requested";

    /** Indexes that a query loads first. The tests that restart the state show that no result depends on how much was loaded. */
    private static final String LOADED_ON_DEMAND =
            ".*\\.endpoints\\.(recent|byService|loadedServices|lowestRecentLeaseId|neededAtMillis|consulted.*|catalog|leases)";

    /** The handlers' references to tables, which need not be compared a second time. */
    private static final String HANDLER_TABLES =
            "catalog\\.(collector|expiry|exclusiveTags|\\w+Commands)\\.(catalog|overrides|preservation|leases|changes|expiry)";

    @Test
    void replayEqualsSnapshotAtEveryPrefix() {
        check(seed -> {
            RandomLog log = new RandomLog(seed);
            RegistryState live = empty();
            RegistryState restarted = empty();
            for (int i = 0; i < ENTRIES; i++) {
                LogEntry entry = log.next(live.image());
                restarted = new RegistryState(restarted.image());
                assertThat(apply(restarted, entry)).isEqualTo(apply(live, entry));
                assertThat(restarted.image()).isEqualTo(live.image());
            }
        });
    }

    @Test
    void replayFromAnySnapshotGivesTheSameState() {
        check(seed -> {
            RandomLog log = new RandomLog(seed);
            RegistryState live = empty();
            List<RegistryState> restarted = new ArrayList<>();
            for (int i = 0; i < ENTRIES; i++) {
                if (i % 20 == 0) {
                    restarted.add(new RegistryState(live.image()));
                }
                LogEntry entry = log.next(live.image());
                restarted.forEach(state -> apply(state, entry));
                apply(live, entry);
            }
            assertThat(restarted).extracting(RegistryState::image).containsOnly(live.image());
        });
    }

    @Test
    void derivedStateIsTheSameAfterARestart() {
        check(seed -> {
            RandomLog log = new RandomLog(seed);
            RegistryState live = empty();
            for (int i = 0; i < ENTRIES; i++) {
                apply(live, log.next(live.image()));
                if (i % 40 == 0) {
                    assertThat(new RegistryState(live.image()))
                            .usingRecursiveComparison()
                            .withEqualsForType((one, other) -> one.image().equals(other.image()), KeyChangeIndex.class)
                            .ignoringFields("kernel") // the position within the entry, and references to the domains
                            .ignoringFields(
                                    "leases.owners",
                                    "leases.policyRevision",
                                    "cluster.leases",
                                    "cluster.onBootstrap",
                                    "federation.usedNamespaces")
                            .ignoringFields(
                                    "topics",
                                    "locks.topics",
                                    "locks.onSessionEnd",
                                    "locks.keysOfSession",
                                    "keys.locks",
                                    "keys.topics",
                                    "keys.bootstrapId")
                            .ignoringFields("keys.tombstones.onEvicted", "keys.prefixTombstones.onEvicted")
                            // the session that was used last, and lower bounds of the times of cleanups
                            .ignoringFields("requests.open", "requests.openId", "requests.checks")
                            // the caller of the last command
                            .ignoringFieldsMatchingRegexes(".*context\\.(author|address)")
                            .ignoringFieldsMatchingRegexes(HANDLER_TABLES, LOOKUP_CACHES, LOADED_ON_DEMAND)
                            .isEqualTo(live);
                }
            }
        });
    }

    @Test
    void batchingDoesNotAffectTheResult() {
        check(seed -> {
            RandomLog log = new RandomLog(seed);
            RegistryState together = empty();
            RegistryState apart = empty();
            for (int i = 0; i < ENTRIES; i++) {
                // Drop the request ids: a stored outcome includes its position in the log, which differs between the
                // two runs.
                LogEntry entry = withoutRequests(log.next(together.image()));
                List<ApplyResult> expected = apply(together, entry);
                assertThat(applyApart(apart, entry))
                        .extracting(applied -> applied.result().outcome(), ApplyResult::changes)
                        .containsExactlyElementsOf(expected.stream()
                                .map(applied -> tuple(applied.result().outcome(), applied.changes()))
                                .toList());
                assertThat(apart.digest()).isEqualTo(together.digest());
            }
        });
    }

    @Test
    void applyNeverThrows() {
        check(seed -> {
            RandomLog log = RandomLog.extreme(seed);
            RegistryState state = empty();
            for (int i = 0; i < ENTRIES; i++) {
                apply(state, log.next(state.image()))
                        .forEach(applied -> assertThat(applied).isNotNull());
            }
        });
    }

    @Test
    void changeEventsReproduceTheState() {
        check(seed -> {
            RandomLog log = new RandomLog(seed);
            RegistryState state = empty();
            ChangeSetReplay explained = new ChangeSetReplay();
            for (int i = 0; i < ENTRIES; i++) {
                LogEntry entry = log.next(state.image());
                state.beginEntry(entry.header());
                for (LoggedCommand command : entry.commands()) {
                    explained.replay(state.apply(command), state.image());
                }
            }
        });
    }

    @Test
    void tablesAreMutuallyConsistent() {
        check(seed -> {
            RandomLog log = new RandomLog(seed);
            RegistryState state = empty();
            for (int i = 0; i < ENTRIES; i++) {
                apply(state, log.next(state.image()));
                StateInvariants.check(state.image());
            }
        });
    }

    @Test
    void aRequestTakesEffectAtMostOnce() {
        check(seed -> {
            RandomLog log = new RandomLog(seed);
            RegistryState state = empty();
            Map<CompletedRequest.Key, CommandResult> first = new HashMap<>();
            for (int i = 0; i < ENTRIES; i++) {
                LogEntry entry = log.next(state.image());
                List<ApplyResult> applied = apply(state, entry);
                for (int c = 0; c < applied.size(); c++) {
                    RequestId request = entry.commands().get(c).request();
                    if (request != null
                            && request.issuedAtMillis() != RequestId.ISSUED_UNKNOWN
                            && !isRetryable(applied.get(c))) {
                        CommandResult result = applied.get(c).result();
                        CommandResult previous = first.putIfAbsent(
                                new CompletedRequest.Key(request.clientId(), request.sequence()), result);
                        assertThat(result).as("%s", request).isEqualTo(previous == null ? result : previous);
                        assertThat(previous == null || applied.get(c).changes() == null)
                                .as("%s changes nothing again", request)
                                .isTrue();
                    }
                }
            }
        });
    }

    @Test
    void leaseInvariantsHold() {
        check(seed -> {
            RandomLog log = new RandomLog(seed);
            RegistryState state = empty();
            LeaseInvariantChecker invariants = new LeaseInvariantChecker();
            for (int i = 0; i < ENTRIES; i++) {
                LogEntry entry = log.next(state.image());
                state.beginEntry(entry.header());
                for (LoggedCommand command : entry.commands()) {
                    invariants.observe(command.command(), state.apply(command), state.image());
                }
            }
        });
    }

    /** Guards the other properties against passing vacuously, on logs in which nothing happens. */
    @Test
    void randomLogsCoverAllBehaviors() {
        check(seed -> {
            RandomLog log = new RandomLog(seed);
            RegistryState state = empty();
            RandomLogCoverage seen = new RandomLogCoverage();
            for (int i = 0; i < 4 * ENTRIES; i++) {
                seen.observe(apply(state, log.next(state.image())), state.image());
            }
            seen.check();
        });
    }

    private static boolean isRetryable(ApplyResult applied) {
        return applied.result().outcome() instanceof CommandOutcome.Rejected rejected
                && switch (rejected.reason()) {
                    case DEADLINE_PASSED,
                            TOO_MANY_REQUESTS_REMEMBERED,
                            REQUEST_TOO_OLD,
                            REQUEST_ID_REUSED,
                            FEATURE_LEVEL_TOO_LOW -> true;
                    default -> false;
                };
    }

    private static List<ApplyResult> apply(RegistryState state, LogEntry entry) {
        state.beginEntry(entry.header());
        return entry.commands().stream().map(state::apply).toList();
    }

    private static List<ApplyResult> applyApart(RegistryState state, LogEntry entry) {
        if (entry.commands().isEmpty()) {
            return apply(state, entry);
        }
        List<ApplyResult> applied = new ArrayList<>();
        for (LoggedCommand command : entry.commands()) {
            LogEntryHeader header = entry.header();
            if (!applied.isEmpty()) { // only the first command's entry may advance registry time
                header = new LogEntryHeader(header.term(), header.logIndex(), header.proposerTerm(), 0);
            }
            applied.addAll(apply(state, new LogEntry(header, List.of(command))));
        }
        return applied;
    }

    private static LogEntry withoutRequests(LogEntry entry) {
        return new LogEntry(
                entry.header(),
                entry.commands().stream()
                        .map(command -> new LoggedCommand(null, command.notAfterMillis(), command.command()))
                        .toList());
    }

    private static RegistryState empty() {
        return new RegistryState(StateImage.empty());
    }

    private static void check(LongConsumer property) {
        SeededProperty.check(RegistryStatePropertyTest.class, SEEDS, property);
    }
}
