package io.serviceregistry.client.internal.call;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.client.internal.concurrent.ClientLog;
import io.serviceregistry.node.testkit.LogCapture;
import org.junit.jupiter.api.Test;

class RetryLogTest {

    private final RetryLog retries = new RetryLog(ClientLog.of(RetryLogTest.class), "renew");

    @Test
    void warnsOnlyAboutFailuresThatLastAndRepeatsTheWarningRarely() {
        try (LogCapture log = new LogCapture(RetryLogTest.class.getName())) {
            fail(0, 9);
            retries.onSuccess();
            fail(20, 400);

            await().untilAsserted(() -> assertThat(log.lines)
                    .filteredOn(line -> line.contains(" for "))
                    .containsExactly(
                            "Unable to renew for 10 s; retrying: no leader",
                            "Unable to renew for 310 s; retrying: no leader"));
        }
    }

    private void fail(int fromSecond, int toSecond) {
        for (int second = fromSecond; second <= toSecond; second++) {
            retries.onFailure(SECONDS.toNanos(second), "no leader");
        }
    }
}
