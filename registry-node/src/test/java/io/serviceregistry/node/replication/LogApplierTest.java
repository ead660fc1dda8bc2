package io.serviceregistry.node.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.Entry;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.Result;
import io.serviceregistry.node.core.model.FeatureLevel;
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
    private final List<String> told = new ArrayList<>();
    private final Views views =
            new Views(new CatalogView(new RegistryState(StateImage.empty()).image()), Runnable::run);
    private boolean trusted = true;
    private final LogApplier applier = new LogApplier(views, new Ears(), new Judge(), FeatureLevel.NEWEST);

    @Test
    void anEntryIsJudgedThenSeenThenToldThenAnswered() {
        CompletableFuture<List<Result>> proposer = new CompletableFuture<>();
        var unused = proposer.thenRun(() -> told.add("answered, seen " + seen()));

        applier.apply(1, 1, entry(Fixtures.register("payments/p1"), Fixtures.register("payments/p2")), proposer, true);

        assertThat(told).containsExactly("judged 2, seen 0", "changed to [1, 2], seen 2", "answered, seen 2");
        assertThat(proposer.join()).hasSize(2);
    }

    @Test
    void whatOthersProposedIsToldTogetherWhileMoreIsThereToApply() {
        applier.apply(1, 1, entry(Fixtures.register("payments/p1")), null, true);
        applier.apply(1, 2, entry(Fixtures.register("payments/p2")), null, true);
        assertThat(told).noneMatch(each -> each.startsWith("changed"));

        applier.apply(1, 3, entry(Fixtures.register("payments/p3")), null, false);

        assertThat(told).last().isEqualTo("changed to [1, 2, 3], seen 3");
    }

    @Test
    void whatWasNotToldYetIsToldBeforeAnEntryThatChangesNothing() {
        applier.apply(1, 1, entry(Fixtures.register("payments/p1")), null, true);
        applier.skipTo(1, 2);

        assertThat(told).last().isEqualTo("changed to [1], seen 1");
    }

    @Test
    void whatAStateThatCountsAsWrongMadeOfAnEntryIsToldToNobody() {
        trusted = false;
        CompletableFuture<List<Result>> proposer = new CompletableFuture<>();

        applier.apply(1, 1, entry(Fixtures.register("payments/p1")), proposer, true);

        assertThatThrownBy(proposer::join).hasCauseInstanceOf(IndeterminateOutcomeException.class);
    }

    @Test
    void aStateOfALevelThatTheNodeDoesNotUnderstandIsNeverSeen() {
        LogApplier older = new LogApplier(views, new Ears(), new Judge(), FeatureLevel.FIRST);

        assertThatThrownBy(() -> older.apply(1, 1, entry(new RaiseFeatureLevel(1, FeatureLevel.NEWEST)), null, false))
                .isInstanceOf(NewerLevelException.class);

        assertThat(told).isEmpty();
        assertThat(views.current().image().featureLevel()).isEqualTo(FeatureLevel.FIRST);
    }

    private long seen() {
        return views.current().image().revision();
    }

    private static Entry entry(Command... commands) {
        return new Entry(
                1,
                1_000,
                List.of(commands).stream().map(LoggedCommand::internal).toList());
    }

    private final class Judge implements StateJudge {
        @Override
        public void restored(StateImage image) {}

        @Override
        public void applied(StateImage image) {
            told.add("judged " + image.revision() + ", seen " + seen());
        }

        @Override
        public boolean isTrusted() {
            return trusted;
        }

        @Override
        public long agreedIndex() {
            return 0;
        }
    }

    private final class Ears implements ApplyListener {
        @Override
        public void changed(List<ChangeSet> changes) {
            told.add("changed to " + changes.stream().map(ChangeSet::revision).toList() + ", seen " + seen());
        }

        @Override
        public void restored(CatalogView view) {}

        @Override
        public void leaderChanged(String leaderId) {}

        @Override
        public void leaderReady() {}
    }
}
