package io.serviceregistry.cli.agent.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.checks.ProbeResult;
import io.serviceregistry.cli.agent.consul.config.AgentCheckDefinition;
import io.serviceregistry.cli.agent.consul.config.ConsulFields;
import io.serviceregistry.cli.agent.consul.upstream.ConsulCredential;
import io.serviceregistry.cli.testkit.ManualClock;
import io.serviceregistry.client.CheckStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class LocalConsulCheckTest {
    private final ManualClock clock = new ManualClock();

    @Test
    void thresholdsApplyToEveryResultButTheFirst() {
        LocalConsulCheck check = check(
                "'TCP': 'db:1', 'Interval': '1s', 'SuccessBeforePassing': 2, 'FailuresBeforeWarning': 2, 'FailuresBeforeCritical': 3");
        StringBuilder statuses = new StringBuilder();

        for (char probe : "+-+---+-++".toCharArray()) {
            check.onProbe(probe == '+' ? ProbeResult.passing("") : ProbeResult.critical(""));
            statuses.append(check.result().statusName().charAt(0));
        }

        assertThat(statuses).hasToString("ppppwccccp");
    }

    @Test
    void anUnchangedCheckTakesOverTheRunningProbesAndTheirCounts() {
        String fields = "'TCP': 'db:1', 'Interval': '1s', 'FailuresBeforeCritical': 2";
        List<Consumer<ProbeResult>> listeners = new ArrayList<>();
        RunningProbes probes = new RunningProbes(check(fields), listener -> {
            listeners.add(listener);
            return listeners::clear;
        });
        listeners.get(0).accept(ProbeResult.passing(""));
        listeners.get(0).accept(ProbeResult.critical(""));

        LocalConsulCheck repeated = check("'Notes': 'new', " + fields);
        assertThat(probes.handOver(repeated)).isTrue();
        assertThat(repeated.result().status()).isEqualTo(CheckStatus.PASSING);
        listeners.get(0).accept(ProbeResult.critical(""));

        assertThat(repeated.result().status()).isEqualTo(CheckStatus.CRITICAL);
        assertThat(probes.handOver(check(fields.replace("db:1", "db:2")))).isFalse();
        assertThat(probes.handOver(check(fields.replace("1s", "2s")))).isFalse();
    }

    @Test
    void aTtlCheckExpiresAndItsServiceIsDeregisteredAtLeastAMinuteLater() throws InterruptedException {
        LocalConsulCheck check = check("'TTL': '10s', 'DeregisterCriticalServiceAfter': '1s'");
        clock.sleep(Duration.ofSeconds(9));
        check.report(new LocalConsulCheck.Result(CheckStatus.PASSING, "fine"), ConsulCredential.AGENT);

        clock.sleep(Duration.ofSeconds(9));
        assertThat(check.result().status()).isEqualTo(CheckStatus.PASSING);
        clock.sleep(Duration.ofSeconds(1));
        assertThat(check.result())
                .isEqualTo(new LocalConsulCheck.Result(
                        CheckStatus.CRITICAL, "TTL expired (last output before timeout follows): fine"));
        clock.sleep(Duration.ofSeconds(59));
        assertThat(check.isCriticalTooLong()).isFalse();
        clock.sleep(Duration.ofSeconds(1));
        assertThat(check.isCriticalTooLong()).isTrue();
    }

    @Test
    void aTtlCheckExpiresWhateverItsOutput() throws InterruptedException {
        LocalConsulCheck check = check("'TTL': '10s'");
        check.report(
                new LocalConsulCheck.Result(CheckStatus.PASSING, "TTL expired entries: 0"), ConsulCredential.AGENT);

        clock.sleep(Duration.ofSeconds(10));

        assertThat(check.result().status()).isEqualTo(CheckStatus.CRITICAL);
    }

    private LocalConsulCheck check(String fields) {
        String json = ("{'Name': 'a', " + fields + "}").replace('\'', '"');
        return new LocalConsulCheck(
                AgentCheckDefinition.read(ConsulFields.ofRequest(json)), ConsulCredential.AGENT, false, clock);
    }
}
