package io.serviceregistry.cli.command.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.cli.command.catalog.PortReadiness.PortState;
import io.serviceregistry.cli.testkit.ManualClock;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.ReportedStatus;
import io.serviceregistry.client.grpc.EndpointUri;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how long the instance of a wrapped command stays STARTING. */
class PortReadinessTest {

    @ParameterizedTest
    @CsvSource({
        "http, OPEN, REFUSED, 0, ''",
        "http, UNREACHABLE, OPEN, 0, ''",
        "http, UNREACHABLE, REFUSED, 30, cannot check .*",
        "game, REFUSED, REFUSED, 30, cannot check .*",
        "http, REFUSED, OPEN, 600, still STARTING.*"
    })
    void onlyARefusedTcpEndpointIsAwaitedWithoutLimit(
            String scheme, PortState remote, PortState local, long seconds, String message)
            throws InterruptedException {
        ManualClock clock = new ManualClock();
        long startNanos = clock.monotonicNanos();
        LongSupplier elapsed =
                () -> Duration.ofNanos(clock.monotonicNanos() - startNanos).toSeconds();
        StringBuilder log = new StringBuilder();

        new PortReadiness(clock, (host, port) -> host.equals("web") ? remote : local, line -> log.append(line + "\n"))
                .await(new EndpointUri(scheme, "web", 80), () -> elapsed.getAsLong() >= 600);

        assertThat(elapsed.getAsLong()).isEqualTo(seconds);
        assertThat(log.toString().strip()).matches(message);
    }

    @Test
    void udpEndpointOrChosenStatusNeedsNoWait() {
        InstanceSpec web = InstanceSpec.of("web", "1", "https://web");
        assertThat(PortReadiness.findEndpoint(web)).contains(new EndpointUri("https", "web", 443));
        assertThat(PortReadiness.findEndpoint(web.withStatus(ReportedStatus.STARTING)))
                .isEmpty();
        assertThat(PortReadiness.findEndpoint(InstanceSpec.of("dns", "1", "udp://dns:53")))
                .isEmpty();
    }
}
