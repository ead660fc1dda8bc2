package io.serviceregistry.cli.kubernetes.exporter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.cli.kubernetes.model.KubeName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SlowWriteIsolatorTest {
    private final List<Runnable> hanging = new ArrayList<>();
    private Executor executor = hanging::add;
    private final SlowWriteIsolator isolator = new SlowWriteIsolator(task -> executor.execute(task), Duration.ZERO);

    @Test
    void aHangingWriteBlocksOnlyItsOwnServiceUntilItCompletes() throws Exception {
        assertThatThrownBy(() -> write("orders")).hasMessageContaining("slow to respond");
        executor = Runnable::run;

        assertThat(write("billing")).isEqualTo("billing");
        assertThatThrownBy(() -> write("orders")).hasMessageContaining("slow to respond");

        hanging.forEach(Runnable::run);
        assertThat(write("orders")).isEqualTo("orders");
    }

    @Test
    void atTheLimitTheCallerWaitsForTheWrite() throws Exception {
        IntStream.range(0, SlowWriteIsolator.MAX_BACKGROUND_WRITES)
                .forEach(n -> assertThatThrownBy(() -> write("s" + n)).hasMessageContaining("slow to respond"));
        executor = CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS);

        assertThat(write("orders")).isEqualTo("orders");
    }

    private String write(String service) throws Exception {
        return isolator.run(new KubeName("shop", service), () -> service);
    }
}
