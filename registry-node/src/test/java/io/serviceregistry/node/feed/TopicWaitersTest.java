package io.serviceregistry.node.feed;

import static io.serviceregistry.node.testkit.LockAndKeySamples.name;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.common.ChangeTopic;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.testkit.SeededProperty;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
                expected.put(waiters.await(ChangeTopic.key(name(watched))).orElseThrow(), changed.equals(watched));
                expected.put(
                        waiters.await(ChangeTopic.keyPrefix(name(watched))).orElseThrow(), changed.startsWith(watched));
                expected.put(
                        waiters.await(ChangeTopic.lockHolder(name(watched))).orElseThrow(), false);
                expected.put(
                        waiters.await(ChangeTopic.keyPrefix(new QualifiedName("defaul", watched)))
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
    void rejectsWaitersBeyondTheLimitUntilOneLeaves() {
        ChangeTopic topic = ChangeTopic.sessions("default");
        var all = Stream.generate(() -> waiters.await(topic).orElseThrow())
                .limit(TopicWaiters.MAX_WAITERS)
                .toList();

        assertThat(waiters.await(topic)).isEmpty();
        all.get(0).cancel(false);
        assertThat(waiters.await(topic)).isPresent();
    }

    private static String text(SplittableRandom random) {
        return random.ints(random.nextInt(5), 0, 3)
                .mapToObj(i -> "ab/".substring(i, i + 1))
                .collect(Collectors.joining());
    }
}
