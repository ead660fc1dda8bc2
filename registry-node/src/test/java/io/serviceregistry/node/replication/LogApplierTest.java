package io.serviceregistry.node.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.cluster.FoundCluster;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.LogEntry;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.common.ChangeTopic;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.lock.OpenSession;
import io.serviceregistry.node.core.lock.SessionSpec;
import io.serviceregistry.node.core.state.BackupRestorer;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the order in which an applied entry is verified, published, reported and completed. */
class LogApplierTest {
    private final List<String> events = new ArrayList<>();
    private final ViewPublisher views =
            new ViewPublisher(new CatalogView(new RegistryState(StateImage.empty()).image()), Runnable::run);
    private final List<List<ChangeTopic>> topics = new ArrayList<>();
    private boolean trusted = true;
    private final LogApplier applier =
            new LogApplier(views, new RecordingListener(), new RecordingVerifier(), FeatureLevel.NEWEST);

    @Test
    void verifiesThenPublishesThenNotifiesThenCompletes() {
        CompletableFuture<List<CommandResult>> proposer = new CompletableFuture<>();
        var unused = proposer.thenRun(() -> events.add("answered, seen " + publishedRevision()));

        applier.apply(1, 1, entry(Fixtures.register("payments/p1"), Fixtures.register("payments/p2")), proposer, true);

        assertThat(events).containsExactly("judged 2, seen 0", "changed to [1, 2], seen 2", "answered, seen 2");
        assertThat(proposer.join()).hasSize(2);
    }

    @Test
    void batchesNotificationsWhileApplyingABacklog() {
        applier.apply(1, 1, entry(Fixtures.register("payments/p1")), null, true);
        applier.apply(1, 2, entry(Fixtures.register("payments/p2")), null, true);
        assertThat(events).noneMatch(each -> each.startsWith("changed"));

        applier.apply(1, 3, entry(Fixtures.register("payments/p3")), null, false);

        assertThat(events).last().isEqualTo("changed to [1, 2, 3], seen 3");

        applier.apply(1, 4, entry(Fixtures.register("payments/p4")), null, false);

        assertThat(events).last().as("each change is reported once").isEqualTo("changed to [4], seen 4");
    }

    @Test
    void flushesPendingNotificationsOnAnInternalEntry() {
        applier.apply(1, 1, entry(Fixtures.register("payments/p1")), null, true);
        assertThat(applier.skipTo(1, 2).logIndex()).isEqualTo(2);
        assertThat(views.current().image().logIndex()).isEqualTo(2);

        assertThat(events).last().isEqualTo("changed to [1], seen 1");
    }

    @Test
    void aBacklogDelaysAChangeByAtMost500Entries() {
        applier.apply(1, 1, entry(), null, true);
        applier.apply(1, 2, entry(Fixtures.register("payments/p1")), null, true);
        for (int index = 3; index < 502; index++) {
            applier.apply(1, index, entry(), null, true);
        }
        assertThat(events).noneMatch(each -> each.startsWith("changed"));

        assertThat(applier.apply(1, 502, entry(), null, true).logIndex()).isEqualTo(502);

        assertThat(events).last().isEqualTo("changed to [1], seen 1");
    }

    @Test
    void aBacklogIsReportedOnceItHas500Changes() {
        applier.apply(
                1,
                1,
                entry(IntStream.range(0, 500)
                        .mapToObj(i -> Fixtures.register("payments/p" + i))
                        .toArray(Command[]::new)),
                null,
                true);

        assertThat(events).last().asString().startsWith("changed to [1, 2, ");
    }

    @Test
    void reportsChangedLocksAndKeysEvenDuringABacklog() {
        applier.apply(1, 1, entry(new RaiseFeatureLevel(1, FeatureLevel.NEWEST)), null, true);

        applier.apply(1, 2, entry(new OpenSession(SessionSpec.of(new QualifiedName("jobs", "a"), 10_000))), null, true);

        assertThat(topics).containsExactly(List.of(ChangeTopic.sessions("jobs")));
    }

    @Test
    void reportsEarlierChangesThenVerifiesThenPublishesASnapshot() {
        applier.apply(1, 1, entry(Fixtures.register("payments/p1")), null, true);
        events.clear();
        StateMachineDriver leader = StateMachineDriver.started();
        leader.registerMany("payments", 3, 10_000, 0);

        assertThat(applier.restore(new RegistryState(leader.image())).revision())
                .isEqualTo(3);

        assertThat(events).containsExactly("changed to [1], seen 1", "judged snapshot 3, seen 1", "reset to 3, seen 3");
    }

    @Test
    void resetsSubscribersWhenTheRevisionOfARestoredClusterJumps() {
        long index = applier.restore(new RegistryState(BackupRestorer.of(StateImage.empty())))
                .logIndex();
        events.clear();
        applier.apply(1, index + 1, entry(Fixtures.register("payments/p1")), null, true);

        applier.apply(1, index + 2, entry(new FoundCluster(5_000_000_000_000L)), null, false);

        assertThat(events)
                .filteredOn(each -> !each.startsWith("judged"))
                .containsExactly("reset to 5000000000, seen 5000000000");
    }

    @Test
    void rejectsASnapshotOfAnUnsupportedFeatureLevel() {
        LogApplier older = new LogApplier(views, new RecordingListener(), new RecordingVerifier(), FeatureLevel.FIRST);
        StateMachineDriver leader = StateMachineDriver.started();
        leader.apply(new RaiseFeatureLevel(1, FeatureLevel.NEWEST));

        assertThatThrownBy(() -> older.restore(new RegistryState(leader.image())))
                .isInstanceOf(UnsupportedFeatureLevelException.class);
        assertThat(events).isEmpty();
    }

    @Test
    void withholdsResultsOfADivergedState() {
        trusted = false;
        CompletableFuture<List<CommandResult>> proposer = new CompletableFuture<>();

        applier.apply(1, 1, entry(Fixtures.register("payments/p1")), proposer, true);

        assertThatThrownBy(proposer::join).hasCauseInstanceOf(IndeterminateOutcomeException.class);
    }

    @Test
    void neverPublishesAnUnsupportedFeatureLevel() {
        LogApplier older = new LogApplier(views, new RecordingListener(), new RecordingVerifier(), FeatureLevel.FIRST);

        assertThatThrownBy(() -> older.apply(1, 1, entry(new RaiseFeatureLevel(1, FeatureLevel.NEWEST)), null, false))
                .isInstanceOf(UnsupportedFeatureLevelException.class);

        assertThat(events).isEmpty();
        assertThat(views.current().image().featureLevel()).isEqualTo(FeatureLevel.FIRST);
    }

    private long publishedRevision() {
        return views.current().image().revision();
    }

    private static LogEntry entry(Command... commands) {
        return new LogEntry(
                1,
                1_000,
                List.of(commands).stream().map(LoggedCommand::internal).toList());
    }

    private final class RecordingVerifier implements StateVerifier {
        @Override
        public void onRestore(StateImage image) {
            events.add("judged snapshot " + image.revision() + ", seen " + publishedRevision());
        }

        @Override
        public void onApply(StateImage image) {
            events.add("judged " + image.revision() + ", seen " + publishedRevision());
        }

        @Override
        public boolean isTrusted() {
            return trusted;
        }

        @Override
        public long verifiedIndex() {
            return 0;
        }
    }

    private final class RecordingListener implements ApplyListener {
        @Override
        public void onChanges(List<ChangeSet> changes) {
            events.add("changed to " + changes.stream().map(ChangeSet::revision).toList() + ", seen "
                    + publishedRevision());
        }

        @Override
        public void onTopics(List<ChangeTopic> changed) {
            topics.add(changed);
        }

        @Override
        public void onRestore(CatalogView view) {
            events.add("reset to " + view.image().revision() + ", seen " + publishedRevision());
        }

        @Override
        public void onLeaderChange(String leaderId) {}

        @Override
        public void onLeaderReady() {}
    }
}
