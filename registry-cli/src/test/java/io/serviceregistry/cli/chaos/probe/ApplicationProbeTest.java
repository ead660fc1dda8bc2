package io.serviceregistry.cli.chaos.probe;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.serviceregistry.cli.testkit.ManualClock;
import io.serviceregistry.cli.time.RunClock;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ApplicationProbeTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final Duration SHORT = Duration.ofMillis(100);

    @Test
    void aUrlMustRespondCompletelyWith2xx() throws IOException, InterruptedException {
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/endless", exchange -> exchange.sendResponseHeaders(200, 0));
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(
                    Integer.parseInt(exchange.getRequestURI().getQuery()), 0);
            exchange.getResponseBody().write("x".repeat(100_000).getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        server.start();
        String address = "127.0.0.1:" + server.getAddress().getPort();
        try {
            assertThat(new UrlProbe(address + "/?201").call(LONG)).isEmpty();
            assertThat(new UrlProbe(address + "/?302").call(LONG)).contains("HTTP 302 " + "x".repeat(200));
            assertThat(new UrlProbe(address + "/endless").call(SHORT)).contains("no response within 100ms");
        } finally {
            server.stop(0);
        }
    }

    @Test
    void aCommandMustExitWithZeroInTime() throws InterruptedException {
        assertThat(new ShellCommandProbe("head -c 200000 /dev/zero >&2").call(LONG))
                .isEmpty();
        assertThat(new ShellCommandProbe("printf broken >&2; exit 3").call(LONG))
                .contains("exit code 3 broken");
        assertThat(new ShellCommandProbe("exec tail -f /dev/null").call(SHORT)).contains("no exit within 100ms");
    }

    @Test
    void hungCallsDelayNoOthersAndCountInThePeriodOfTheirStart() throws InterruptedException {
        ManualClock clock = new ManualClock();
        CountDownLatch three = new CountDownLatch(3);
        CountDownLatch ten = new CountDownLatch(10);
        ApplicationProbe hanging = new ApplicationProbe() {
            @Override
            public String description() {
                return "hangs until ten calls are in flight";
            }

            @Override
            public Optional<String> call(Duration timeout) throws InterruptedException {
                three.countDown();
                ten.countDown();
                ten.await();
                return Optional.of("hung");
            }
        };
        try (ProbeLoop loop = new ProbeLoop(new ProbeLoop.Settings(hanging, 100, SHORT, SHORT), new RunClock(clock))) {
            loop.start();
            three.await();
            clock.sleep(LONG);
            assertThat(loop.endPeriod().summary().failed()).isGreaterThanOrEqualTo(3);
            assertThat(loop.endPeriod().summary().calls()).isZero();
        }
    }

    @ParameterizedTest
    @CsvSource({"100, 900, 800", "700, 800, 700", "100, 400, 600", "500, 5000, 500"})
    void theLongestGapIncludesBothEndsOfThePeriod(long first, long second, long gap) {
        List<ProbeCall> calls = List.of(
                new ProbeCall(0, second, null, false),
                new ProbeCall(0, 600, "failed", false),
                new ProbeCall(0, first, null, false));
        assertThat(ProbeSummary.of(calls, 0, 1000).longestGapMillis()).isEqualTo(gap);
    }
}
