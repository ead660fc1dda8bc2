package io.serviceregistry.cli.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.cli.compose.ContainerFault;
import io.serviceregistry.client.LeasePolicy;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupFaultsTest {
    @ParameterizedTest
    @CsvSource({"OUTAGE, 30, 35", "QUORUM, 5, 20", "APP_PAUSE, 15, 20", "APP_ISOLATE, 15, 80", "APP_KILL, 3600, 300"})
    void aFaultOutlastsTheLongestLease(ContainerFault kind, int ttlSeconds, int seconds) {
        List<LeasePolicy> leases = List.of(
                LeasePolicy.withoutTtl(), LeasePolicy.DEFAULT, LeasePolicy.ofTtl(Duration.ofSeconds(ttlSeconds)));
        assertThat(GroupFaults.defaultDuration(kind, leases)).hasSeconds(seconds);
    }
}
