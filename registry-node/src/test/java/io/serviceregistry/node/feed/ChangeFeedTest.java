package io.serviceregistry.node.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class ChangeFeedTest {

    private final StateMachineDriver registry = StateMachineDriver.started();
    private final ChangeFeed feed = new ChangeFeed(() -> new CatalogView(registry.image()));
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final Recorder recorder = new Recorder();
    private final InstanceCount index = new InstanceCount();

    @Test
    void aStalledSubscriberDelaysNobodyAndLaterGetsOneBatch() {
        Recorder other = new Recorder();
        feed.subscribe(recorder, tasks::add);
        feed.subscribe(other, Runnable::run);

        register("a/1");
        register("a/2");

        assertThat(other.events).containsExactly("[1] at 1", "[2] at 2");
        assertThat(recorder.events).isEmpty();
        runTasks();
        assertThat(recorder.events).containsExactly("[1, 2] at 2");
    }

    @Test
    void aSubscriberThatFallsTooFarBehindIsReset() {
        feed.subscribe(recorder, tasks::add);
        register("a/1");
        registry.register("a/2");
        int tooMany = (int) (ChangeSubscription.MAX_BACKLOG_BYTES / InstanceSizeEstimator.FIXED_BYTES);
        feed.publish(List.of(new ChangeSet(
                2, 0, Collections.nCopies(tooMany, registry.lastChanges().get(0)))));
        register("a/3");

        runTasks();

        assertThat(recorder.events).containsExactly("reset at 3");
    }

    @Test
    void changesThatAResetIncludedAreNotDelivered() {
        ChangeSubscription subscription = feed.subscribe(recorder, Runnable::run);
        ChangeSet unpublished = apply("a/1");
        subscription.reset();

        feed.publish(List.of(unpublished, apply("a/2")));

        assertThat(recorder.events).containsExactly("reset at 1", "[2] at 2");
    }

    @Test
    void aFailingSubscriberIsResetAtEachChangeUntilItRecovers() {
        feed.subscribe(recorder, Runnable::run);
        recorder.failing = true;
        register("a/1");
        register("a/2");
        recorder.failing = false;
        register("a/3");
        register("a/4");

        assertThat(recorder.events).containsExactly("[1] at 1", "reset at 1", "reset at 2", "reset at 3", "[4] at 4");
    }

    @Test
    void anErrorReachesTheExecutorAndTheSubscriberIsStillReset() {
        feed.subscribe(
                new ChangeSubscriber() {
                    @Override
                    public void onChanges(List<ChangeSet> changes, CatalogView view) {
                        throw new StackOverflowError();
                    }

                    @Override
                    public void onReset(CatalogView view) {
                        recorder.onReset(view);
                    }
                },
                tasks::add);
        register("a/1");

        assertThatThrownBy(this::runTasks).isInstanceOf(StackOverflowError.class);
        runTasks();

        assertThat(recorder.events).containsExactly("reset at 1");
    }

    @Test
    void aRejectedDeliveryIsRepeatedWithTheNextChange() {
        feed.subscribe(recorder, task -> {
            if (registry.revision() == 1) {
                throw new RejectedExecutionException();
            }
            task.run();
        });

        register("a/1");
        register("a/2");

        assertThat(recorder.events).containsExactly("[1, 2] at 2");
    }

    @Test
    void anIndexIsBuiltOnFirstUseAndThenFollowsTheChanges() {
        register("a/1");
        assertThat(tasks).isEmpty();
        CompletableFuture<Integer> first = index.atLeast(1);
        runTasks();
        assertThat(first).isCompletedWithValue(1);

        ChangeSet unpublished = apply("a/2");
        CompletableFuture<Integer> second = index.atLeast(2);
        runTasks();
        assertThat(second).isNotDone();
        feed.publish(List.of(unpublished));
        runTasks();

        assertThat(second).isCompletedWithValue(2);
        assertThat(index.builds).isEqualTo(1);
    }

    @Test
    void aFailedBuildFailsTheWaitingReadsAndTheNextReadBuildsAgain() {
        index.failing = true;
        CompletableFuture<Integer> failed = index.atLeast(0);
        runTasks();
        index.failing = false;
        CompletableFuture<Integer> next = index.atLeast(0);
        runTasks();

        assertThat(failed).isCompletedExceptionally();
        assertThat(next).isCompletedWithValue(0);
    }

    private ChangeSet apply(String key) {
        registry.register(key);
        return new ChangeSet(registry.revision(), registry.timeMillis(), registry.lastChanges());
    }

    private void register(String key) {
        feed.publish(List.of(apply(key)));
    }

    private void runTasks() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    private static void failIf(boolean failing) {
        if (failing) {
            throw new IllegalStateException("injected failure");
        }
    }

    private static final class Recorder implements ChangeSubscriber {
        final List<String> events = new ArrayList<>();
        boolean failing;

        @Override
        public void onChanges(List<ChangeSet> changes, CatalogView view) {
            events.add(changes.stream().map(ChangeSet::revision).toList() + " at "
                    + view.image().revision());
            failIf(failing);
        }

        @Override
        public void onReset(CatalogView view) {
            events.add("reset at " + view.image().revision());
            failIf(failing);
        }
    }

    private final class InstanceCount extends DerivedCatalogIndex<Integer> {
        int builds;
        boolean failing;

        InstanceCount() {
            super(subscriber -> feed.subscribe(subscriber, tasks::add));
        }

        @Override
        protected Integer build(CatalogView view) {
            failIf(failing);
            builds++;
            return view.size();
        }

        @Override
        protected Integer update(Integer count, List<ChangeSet> changes, CatalogView view) {
            return count + changes.size();
        }
    }
}
