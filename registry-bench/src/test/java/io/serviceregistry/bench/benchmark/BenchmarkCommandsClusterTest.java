package io.serviceregistry.bench.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.bench.Main;
import io.serviceregistry.node.testkit.LongForm;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import picocli.CommandLine;

/** Runs benchmark commands with their smallest settings. */
@LongForm
@EnabledOnOs(OS.LINUX) // CPU usage is read from /proc.
class BenchmarkCommandsClusterTest {
    @Test
    void sizeUpdatesOnlyTheServicesThatItRegistered() {
        assertThat(run("size --instances 25 --heap 256m --rate 20")).containsPattern("changes that failed: 0.00");
    }

    @Test
    void watchReportsWhenTheLastWatchHasAChange() {
        assertThat(run("watch --watches 5 --instances 3 --warm-up 1 --changes 4"))
                .contains("last watch notified, p99");
    }

    @Test
    void xdsReportsWhenTheLastClientHasAChange() {
        assertThat(run("xds --clients 5 --instances 3 --warm-up 1 --changes 8")).contains("last client notified, p99");
    }

    @Test
    void featuresGetsTheRightResponseInEveryRowOfTheProtocols() {
        assertThat(
                        run(
                                "features --large 600 --rounds 1 --millis 0 --only Java:,REST:,HTTP:,API:,DNS:,xDS:,Eureka:,Prometheus:,UI:"))
                .contains("Java: register", "xDS: first", "Eureka: VIP", "UI: overview", "Fastest growth");
    }

    @Test
    void checksReportsHowSoonEachSettingNoticesACrash() {
        assertThat(run("checks --quick --crashes 2")).contains("default TTL", "TTL of 3 s", "TCP check");
    }

    @Test
    void replicasLoadsTheVotersAsReadyReplicas() {
        assertThat(run("replicas --leases 500 --simulated 3 --watchers 5 --warm-up 1 --seconds 1"))
                .contains(
                        "all images received",
                        "6 unread feeds",
                        "target: last watcher",
                        " 0 failed renewals, 0 expired leases")
                .containsPattern("ready replicas +4")
                .containsPattern("renewals +1/s +[1-9]")
                .containsPattern("entries in each feed +1/s +[1-9]")
                .containsPattern("read rounds +1/s +[1-9]")
                .doesNotContain("ended an unread feed");
    }

    private static String run(String arguments) {
        StringWriter output = new StringWriter();
        System.setProperty("registry-bench.checkout", "..");
        try {
            int exitCode = new CommandLine(Main.class)
                    .setOut(new PrintWriter(output))
                    .setErr(new PrintWriter(output))
                    .execute(arguments.split(" "));
            assertThat(exitCode).as("%s", output).isZero();
            return output.toString();
        } finally {
            System.clearProperty("registry-bench.checkout");
        }
    }
}
