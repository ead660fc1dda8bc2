package io.serviceregistry.bench.benchmark.compare;

import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.serviceregistry.bench.benchmark.compare.LockAndKeyTarget.Contender;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LockContentionTest {
    @Test
    void aLockThatIsGrantedToEveryContenderFailsTheCheck() {
        Contender alwaysGranted = new Contender() {
            @Override
            public CompletableFuture<?> acquire() {
                return CompletableFuture.completedFuture(null);
            }

            @Override
            public CompletableFuture<?> release() {
                return CompletableFuture.completedFuture(null);
            }
        };
        LockContention lock = new LockContention("the stub", Collections.nCopies(10, alwaysGranted));

        assertThatIllegalStateException()
                .isThrownBy(lock::verifyMutualExclusion)
                .withMessageStartingWith("the stub granted a lock that was still held");
    }
}
