package io.serviceregistry.checks;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the reuse of addresses with the messages of the JDK, on a system whose locale is German. */
class ProbeHostResolverTest {
    private static final InetAddress ADDRESS = InetAddress.getLoopbackAddress();
    private static final String UNKNOWN = ": Der Name oder der Dienst ist nicht bekannt";
    private static final String OUTAGE = "web: Temporary failure in name resolution";

    private final AtomicLong nanos = new AtomicLong();
    private final CompletableFuture<InetAddress[]> hanging = new CompletableFuture<>();
    private volatile ProbeHostResolver.Resolver dns = name -> new InetAddress[] {ADDRESS};
    private final ProbeHostResolver resolver =
            new ProbeHostResolver(Thread::new, this::resolve, false, nanos::get, Duration.ofMinutes(1));
    private final ProbeHostResolver.Host host = resolver.host("web");

    @AfterEach
    void close() {
        hanging.cancel(false);
        resolver.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "web: Name or service not known",
                "web: No address associated with hostname",
                "web: Name does not resolve",
                "web: Name has no usable address",
                "web" + UNKNOWN
            })
    void aDeletedNameHasNoAddressUntilItExistsAgain(String message) {
        assertThat(found()).containsExactly(ADDRESS);

        assertThat(failed(message)).isEmpty();
        assertThat(failed(OUTAGE)).isEmpty();

        assertThat(found()).containsExactly(ADDRESS);
    }

    /** The last message is that of the JVM's negative cache. */
    @ParameterizedTest
    @ValueSource(strings = {OUTAGE, "web: Try again", "web: Fehler bei der Namensaufloesung", "web"})
    void aResolverFailureKeepsTheAddressForALimitedTime(String message) {
        assertThat(found()).containsExactly(ADDRESS);
        advance(Duration.ofHours(1)); // a long interval does not count as an outage

        assertThat(failed(message)).containsExactly(ADDRESS);
        advance(HealthCheckEngine.MAX_RESULT_AGE.minusSeconds(1));
        assertThat(failed(message)).containsExactly(ADDRESS);
        advance(Duration.ofSeconds(1));
        assertThat(failed(message)).isEmpty();

        assertThat(found()).containsExactly(ADDRESS);
        assertThat(failed(message)).containsExactly(ADDRESS);
    }

    @Test
    void aCheckThatSeesOnlyTheNegativeCacheLearnsOfTheDeletionFromAnother() {
        ProbeHostResolver.Host other = resolver.host("web");
        assertThat(found()).containsExactly(ADDRESS);
        assertThat(other.addresses().join()).containsExactly(ADDRESS);

        assertThat(failed("web" + UNKNOWN)).isEmpty();
        assertThat(failed("web")).isEmpty();

        assertThat(other.addresses().join()).isEmpty();
    }

    @Test
    void anUnknownNameAfterATimeoutCountsAsAResolverFailure() {
        assertThat(found()).containsExactly(ADDRESS);
        dns = name -> {
            advance(Duration.ofSeconds(5));
            throw new UnknownHostException(name + UNKNOWN);
        };

        assertThat(host.addresses().join()).containsExactly(ADDRESS);
    }

    @Test
    void aLookupThatHangsKeepsTheAddressForALimitedTime() {
        ProbeHostResolver impatient =
                new ProbeHostResolver(Thread::new, this::resolve, false, nanos::get, Duration.ZERO);
        try {
            ProbeHostResolver.Host web = impatient.host("web");
            assertThat(web.addresses().join()).containsExactly(ADDRESS);
            dns = name -> hanging.join();
            assertThat(web.addresses().join()).containsExactly(ADDRESS);

            advance(HealthCheckEngine.MAX_RESULT_AGE);

            assertThat(web.addresses()).failsWithin(Duration.ofMillis(100));
        } finally {
            impatient.close();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "hosts: files dns, false",
        "hosts:\tfiles mdns4_minimal [NOTFOUND=return] dns # myhostname, false",
        "passwd: files, false",
        "hosts: files dns myhostname, true",
        "hosts: files myhostname resolve [!UNAVAIL=return] dns, true"
    })
    void recognizesTheSourcesThatHideAFailureOfDns(String line, boolean hides) {
        assertThat(ProbeHostResolver.hidesDnsFailures(List.of("# hosts: dns files", line)))
                .isEqualTo(hides);
    }

    @Test
    void aNameThatMayBeDeletedKeepsACheckPassingButDoesNotReviveIt() throws IOException {
        ProbeHostResolver hiding =
                new ProbeHostResolver(Thread::new, this::resolve, true, nanos::get, Duration.ofMinutes(1));
        EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        ProbeResult good = ProbeResult.passing("connected");
        ProbeResult bad = ProbeResult.critical("dead");
        AtomicReference<ProbeResult> service = new AtomicReference<>(good);
        try (ServerSocket server = new ServerSocket(0, 50, ADDRESS)) {
            HealthProber prober = new ProbeConnector(loops, hiding, AddressFilter.ALLOW_ALL)
                    .prober(
                            new ProbeTarget("web", server.getLocalPort(), false, false),
                            (channel, result) -> result.complete(service.get()));
            assertThat(probe(prober, loops)).isEqualTo(good);

            dns = name -> {
                throw new UnknownHostException(name + UNKNOWN);
            };
            assertThat(probe(prober, loops)).isEqualTo(good);
            service.set(bad);
            assertThat(probe(prober, loops)).isEqualTo(bad);
            service.set(good);
            assertThat(probe(prober, loops)).isEqualTo(ProbeResult.critical("unknown host web"));

            dns = name -> new InetAddress[] {ADDRESS};
            assertThat(probe(prober, loops)).isEqualTo(good);
        } finally {
            var unused = loops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
            hiding.close();
        }
    }

    /** Runs a probe, and waits until its event loop has also run the callbacks of the result. */
    private static ProbeResult probe(HealthProber prober, EventLoopGroup loop) {
        return prober.probe().thenApplyAsync(result -> result, loop).join();
    }

    private InetAddress[] resolve(String name) throws UnknownHostException {
        if (name.contains("..")) {
            throw new UnknownHostException(name + UNKNOWN);
        }
        return dns.resolve(name);
    }

    private List<InetAddress> found() {
        dns = name -> new InetAddress[] {ADDRESS};
        return host.addresses().join();
    }

    private List<InetAddress> failed(String message) {
        dns = name -> {
            throw new UnknownHostException(message);
        };
        return host.addresses().join();
    }

    private void advance(Duration time) {
        nanos.addAndGet(time.toNanos());
    }
}
