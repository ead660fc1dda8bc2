package io.serviceregistry.bench.load;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ClosedLoopTest {
    /** The caller aborts the run with an exception, so the test does not depend on the speed of the machine. */
    @Test
    @Timeout(60)
    void aCallerAsksAgainAsSoonAsItHasItsAnswer() {
        AtomicInteger calls = new AtomicInteger();
        Caller caller = completion -> {
            if (calls.incrementAndGet() == 10) {
                throw new IllegalStateException("called ten times");
            }
            completion.succeeded(1);
        };

        assertThatThrownBy(() -> ClosedLoop.run(List.of(caller), Phases.ofSeconds(0, 50)))
                .hasMessage("called ten times");
    }
}
