package io.serviceregistry.node.feed;

import static io.serviceregistry.node.testkit.LockAndKeySamples.name;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.common.ChangeTopic;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.testkit.SeededProperty;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TopicWaitersTest {
    private final TopicWaiters waiters = new TopicWaiters(Runnable::run);

    @Test
    void aChangeWakesExactlyTheWaitersOfItsKeyAndOfItsPrefixes() {
        SeededProperty.check(TopicWaitersTest.class, 50, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            String changed = text(random);
            Map<CompletableFuture<Void>, Boolean> expected = new LinkedHashMap<>();
            for (int i = 0; i < 30; i++) {
                String watched = text(random);
                expected.put(waiters.await("a", ChangeTopic.key(name(watched))).orElseThrow(), changed.equals(watched));
                expected.put(
                        waiters.await("a", ChangeTopic.keyPrefix(name(watched))).orElseThrow(),
                        changed.startsWith(watched));
                expected.put(
                        waiters.await("a", ChangeTopic.lockHolder(name(watched)))
                                .orElseThrow(),
                        false);
                expected.put(
                        waiters.await("a", ChangeTopic.keyPrefix(new QualifiedName("defaul", watched)))
                                .orElseThrow(),
                        false);
            }

            waiters.publish(List.of(ChangeTopic.key(name(changed))));

            expected.forEach((waiter, woken) -> assertThat(waiter.isDone()).isEqualTo(woken));
            expected.keySet().forEach(waiter -> waiter.cancel(false));
            assertThat(waiters.size()).isZero();
        });
    }

    @Test
    void rejectsWaitersBeyondTheLimitOnlyFromTheCallerThatHasMost() {
        ChangeTopic topic = ChangeTopic.sessions("default");
        var all = Stream.generate(() -> waiters.await("a", topic).orElseThrow())
                .limit(TopicWaiters.MAX_WAITERS)
                .toList();

        assertThat(waiters.await("a", topic)).isEmpty();
        all.get(0).cancel(false);
        assertThat(waiters.await("a", topic)).isPresent();

        assertThat(waiters.await("b", topic))
                .as("another caller displaces the oldest waiter")
                .isPresent();
        assertThat(all.get(1)).isCompleted();
        assertThat(waiters.size()).isEqualTo(TopicWaiters.MAX_WAITERS);
    }

    @Test
    void oneTaskAtATimeHandlesAllPendingChanges() {
        Queue<Runnable> tasks = new ArrayDeque<>();
        TopicWaiters queued = new TopicWaiters(tasks::add);
        var first = queued.await("a", ChangeTopic.keyPrefix(name(""))).orElseThrow();
        var later = queued.await("a", ChangeTopic.lockHolder(name("l"))).orElseThrow();
        var again = first.thenApply(woken -> {
            queued.publish(List.of(ChangeTopic.lockHolder(name("l"))));
            return queued.await("a", ChangeTopic.keyPrefix(name(""))).orElseThrow();
        });
        queued.publish(List.of(ChangeTopic.key(name("x"))));
        queued.publish(List.of(ChangeTopic.key(name("y"))));
        assertThat(tasks).hasSize(1);

        tasks.remove().run();
        tasks.remove().run();

        assertThat(later).isCompleted();
        assertThat(again.join()).isNotDone();
        assertThat(tasks).isEmpty();
    }

    private static String text(SplittableRandom random) {
        return random.ints(random.nextInt(5), 0, 3)
                .mapToObj(i -> "ab/".substring(i, i + 1))
                .collect(Collectors.joining());
    }
}
