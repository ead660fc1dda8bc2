package io.serviceregistry.node.raft.workaround;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.AwaitForSignal;
import org.junit.jupiter.api.Test;

class RememberedSignalTest {
    @Test
    void ratisLosesASignalThatPrecedesTheWait() throws InterruptedException {
        AwaitForSignal signal = new AwaitForSignal("ratis");

        signal.signal();

        assertThat(signal.await(1, TimeUnit.MILLISECONDS)).isFalse();
    }

    @Test
    void signalsThatPrecedeAWaitEndOnlyThatWait() throws InterruptedException {
        AwaitForSignal signal = new RememberedSignal();

        signal.signal();
        signal.signal();

        assertThat(signal.await(1, TimeUnit.MILLISECONDS)).isTrue();
        assertThat(signal.await(1, TimeUnit.MILLISECONDS)).isFalse();
    }
}
