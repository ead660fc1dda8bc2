package io.serviceregistry.node.protocol.consul;

import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.ResponseHeaders;
import io.serviceregistry.node.protocol.http.SharedResponseCache.Content;
import io.serviceregistry.node.testkit.ManualClock;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ConsulListPacerTest {
    private final ManualClock clock = new ManualClock();
    private final ConsulListPacer pacer = new ConsulListPacer(clock);

    @Test
    void onlyTheListThatWasBuiltPausesInProportionToItsBuild() throws IOException {
        build("slow", Duration.ofMillis(100));

        assertThat(pacer.remainingMillis("slow")).isEqualTo(400);
        assertThat(pacer.remainingMillis("other")).isZero();
        clock.advance(Duration.ofMillis(401));
        assertThat(pacer.remainingMillis("slow")).isZero();
    }

    @Test
    void thePauseIsBounded() throws IOException {
        build("slow", Duration.ofSeconds(30));

        assertThat(pacer.remainingMillis("slow")).isEqualTo(ConsulListPacer.MAX_PAUSE.toMillis());
    }

    private void build(String key, Duration time) throws IOException {
        pacer.timed(key, () -> new Content(1, ResponseHeaders.of(HttpStatus.OK), out -> clock.advance(time)))
                .body()
                .writeTo(null);
    }
}
