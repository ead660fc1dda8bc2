package io.serviceregistry.node.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.LogEntry;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.Fixtures;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the order in which an applied entry is verified, published, reported and completed. */
class LogApplierTest {
    private final List<String> events = new ArrayList<>();
    private final ViewPublisher views =
            new ViewPublisher(new CatalogView(new RegistryState(StateImage.empty()).image()), Runnable::run);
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
    }

    @Test
    void flushesPendingNotificationsOnAnInternalEntry() {
        applier.apply(1, 1, entry(Fixtures.register("payments/p1")), null, true);
        applier.skipTo(1, 2);

        assertThat(events).last().isEqualTo("changed to [1], seen 1");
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
        public void onRestore(StateImage image) {}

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
        public void onRestore(CatalogView view) {}

        @Override
        public void onLeaderChange(String leaderId) {}

        @Override
        public void onLeaderReady() {}
    }
}
