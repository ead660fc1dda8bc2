package io.serviceregistry.bench.load;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ClosedLoopDriverTest {
    /** The caller aborts the run with an exception, so the test does not depend on the speed of the machine. */
    @Test
    @Timeout(60)
    void startsTheNextCallAsSoonAsOneSucceeds() {
        AtomicInteger calls = new AtomicInteger();
        LoadCaller caller = completion -> {
            if (calls.incrementAndGet() == 10) {
                throw new IllegalStateException("called ten times");
            }
            completion.onSuccess(1);
        };

        assertThatThrownBy(() -> ClosedLoopDriver.run(List.of(caller), LoadPhases.ofSeconds(0, 50)))
                .hasMessage("called ten times");
    }
}
