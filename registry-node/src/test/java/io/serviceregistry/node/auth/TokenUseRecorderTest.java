package io.serviceregistry.node.auth;

import static io.serviceregistry.node.testkit.AuthFixtures.tokenIdentity;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.access.RecordTokenUses;
import io.serviceregistry.node.testkit.ManualClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class TokenUseRecorderTest {
    private final ManualClock clock = new ManualClock();
    private final TokenUseRecorder recorder = new TokenUseRecorder(clock);
    private final List<RecordTokenUses> written = new ArrayList<>();

    @Test
    void aSecretInConstantUseCostsOneWriteAMinute() {
        for (int second = 0; second < 170; second++) {
            recorder.onUse(tokenIdentity("pay"));
            flush(true);
        }

        assertThat(written).hasSize(3);
    }

    @Test
    void aUseIsWrittenAgainUntilItIsApplied() {
        recorder.onUse(tokenIdentity("pay"));

        List.of(false, false, true, true).forEach(this::flush);

        assertThat(written).hasSize(3);
    }

    @Test
    void manyUsesAreSpreadOverSeveralWrites() {
        for (int i = 0; i <= TokenUseRecorder.MAX_BATCH; i++) {
            recorder.onUse(tokenIdentity("t" + i));
        }

        List.of(true, true, true).forEach(this::flush);

        assertThat(written).extracting(batch -> batch.uses().size()).containsExactly(TokenUseRecorder.MAX_BATCH, 1);
    }

    private void flush(boolean applied) {
        clock.advance(Duration.ofSeconds(1));
        recorder.flush(uses -> {
                    written.add(uses);
                    return CompletableFuture.completedFuture(applied);
                })
                .join();
    }
}
