package io.serviceregistry.node.watch;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * An executor that queues tasks until a test runs them in order. In random mode, it runs some tasks immediately and the rest in random
 * order.
 */
public final class RandomExecutor implements Executor {
    private final @Nullable SplittableRandom random;
    private final List<Runnable> tasks = new ArrayList<>();

    private RandomExecutor(@Nullable SplittableRandom random) {
        this.random = random;
    }

    public static RandomExecutor inOrder() {
        return new RandomExecutor(null);
    }

    public static RandomExecutor anyOrder(SplittableRandom random) {
        return new RandomExecutor(random);
    }

    @Override
    public void execute(Runnable task) {
        if (random != null && random.nextInt(4) == 0) {
            task.run();
        } else {
            tasks.add(task);
        }
    }

    /** Runs up to {@code limit} queued tasks, and returns the number run. */
    public int run(int limit) {
        int ran = 0;
        while (ran < limit && !tasks.isEmpty()) {
            tasks.remove(random == null ? 0 : random.nextInt(tasks.size())).run();
            ran++;
        }
        return ran;
    }
}
