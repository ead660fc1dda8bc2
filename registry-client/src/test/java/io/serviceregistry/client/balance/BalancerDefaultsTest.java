package io.serviceregistry.client.balance;

import static io.serviceregistry.client.testkit.TestInstances.refusing;
import static io.serviceregistry.client.testkit.TestInstances.snapshot;
import static io.serviceregistry.client.testkit.TestInstances.up;
import static io.serviceregistry.client.testkit.TestInstances.weighted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.netty.handler.timeout.ReadTimeoutException;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.ServiceSnapshot;
import io.serviceregistry.client.Warmup;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.MalformedURLException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class BalancerDefaultsTest {
    private final AtomicLong now = new AtomicLong();
    private final List<String> called = new ArrayList<>();
    private ServiceSnapshot snapshot = snapshot(refusing(3));
    private final Balancer balancer = Balancer.over(() -> snapshot).build();

    @Test
    void followsWeightsUnlessThePolicyIsReplaced() {
        snapshot = snapshot(weighted("a", 95), weighted("b", 5));
        Balancer own =
                Balancer.over(() -> snapshot).policy(Policies.roundRobin()).build();

        assertThat(count("b", 200, balancer::choose)).isEqualTo(10);
        assertThat(count("b", 200, own::choose)).isEqualTo(100);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 100, 1_000_000})
    void aWarmupRaisesTheShareWithoutANewSnapshot(int weight) {
        snapshot = snapshot(
                weighted("a", weight),
                weighted("b", weight).withWarmup(new Warmup(0, Duration.ofSeconds(9), now::get)));

        for (int step = 1; step <= 10; step++) {
            assertThat(count("b", 10 + step, balancer::choose)).isEqualTo(step);
            now.addAndGet(1_000);
        }
        assertThat(count("b", 20, balancer::choose)).isEqualTo(10);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void aHungInstanceCostsFiveTimeoutsAndNoRequestIsRepeated(int instances) {
        snapshot = snapshot(refusing(instances));

        assertThat(failuresOf100(balancer, new SocketTimeoutException("Read timed out")))
                .isEqualTo(5);
        assertThat(called).hasSize(100);
    }

    static Stream<Exception> deadlines() {
        return Stream.of(
                new TimeoutException(),
                new InterruptedException(),
                new CancellationException(),
                new ExecutionException(ReadTimeoutException.INSTANCE),
                Status.DEADLINE_EXCEEDED.asRuntimeException());
    }

    @ParameterizedTest
    @MethodSource("deadlines")
    void anyDeadlineEjectsAHungInstance(Exception deadline) {
        snapshot = snapshot(up(2));

        assertThat(failuresOf100(withCallsOf(Duration.ofMillis(100)), deadline)).isEqualTo(5);
    }

    @Test
    void aBurstOfCancellationsEjectsNothing() {
        snapshot = snapshot(up(2));

        assertThat(failuresOf100(withCallsOf(Duration.ZERO), new InterruptedException()))
                .isEqualTo(50);
    }

    /** Returns a balancer whose clock advances by the given time with each call. */
    private Balancer withCallsOf(Duration duration) {
        OutlierEjection outliers = new OutlierEjection(OutlierLimits.DEFAULT, () -> called.size() * duration.toNanos());
        return Balancer.over(() -> snapshot).outliers(outliers).build();
    }

    static Stream<Exception> errorsOfTheCaller() {
        SocketException noDescriptor = new SocketException("Zu viele offene Dateien");
        noDescriptor.setStackTrace(
                new StackTraceElement[] {new StackTraceElement("sun.nio.ch.Net", "socket0", null, -2)});
        return Stream.of(
                new UncheckedIOException(new NoSuchFileException("upload")),
                new FileNotFoundException("upload"),
                new MalformedURLException(),
                noDescriptor,
                new ConnectionRequestTimeoutException(),
                Status.INVALID_ARGUMENT.asRuntimeException(),
                new IllegalArgumentException());
    }

    @ParameterizedTest
    @MethodSource("errorsOfTheCaller")
    void anErrorOfTheCallerIsNeitherAFailureNorASuccess(Exception error) {
        snapshot = snapshot(up(2));
        count("i-0", 8, () -> {
            Choice choice = balancer.choose();
            choice.failed();
            return choice;
        });

        assertThat(failuresOf100(balancer, error)).isEqualTo(50);
        assertThat(failuresOf100(balancer, new IOException())).isEqualTo(1);
    }

    @Test
    void anInterruptBeforeTheCallIsNotCounted() {
        snapshot = snapshot(up(2));
        Thread.currentThread().interrupt();
        int failures = failuresOf100(balancer, new InterruptedException());

        assertThat(Thread.interrupted()).isTrue();
        assertThat(failures).isEqualTo(50);
    }

    @Test
    void callOnceReportsAConnectFailureButDoesNotRepeatTheRequest() {
        for (int i = 0; i < 15; i++) {
            assertThatThrownBy(() -> balancer.callOnce(choice -> {
                        called.add(id(choice));
                        throw new ConnectException();
                    }))
                    .isInstanceOf(ConnectException.class);
        }

        assertThat(called).hasSize(15);
        assertThat(balancer.candidates()).hasSize(2);
    }

    @Test
    void ejectionCanBeDisabled() {
        snapshot = snapshot(up(2));

        assertThat(failuresOf100(Balancer.over(() -> snapshot).withoutOutliers().build(), new IOException()))
                .isEqualTo(50);
    }

    @Test
    void aRefusedConnectionGoesToAnotherInstance() {
        assertThat(failuresOf100(balancer, new IOException(new ConnectException())))
                .isZero();
        assertThat(called).hasSize(105);
        assertThat(balancer.candidates()).allMatch(candidate -> candidate.outstanding() == 0);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5})
    void throwsTheLastConnectFailureAfterAtMostThreeInstances(int instances) {
        snapshot = snapshot(refusing(instances));

        assertThatThrownBy(() -> balancer.call(choice -> {
                    called.add(id(choice));
                    throw new ConnectException();
                }))
                .isInstanceOf(ConnectException.class);
        assertThat(called).hasSize(Math.min(3, instances)).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCallIsRepeatedOnlyIfItsOwnEndpointIsUnreachable(boolean unreachable) throws IOException {
        try (ServerSocket open = new ServerSocket(0, 5, InetAddress.getByName("127.0.0.1"))) {
            String uri = "http://127.0.0.1:" + open.getLocalPort();
            snapshot = snapshot(Stream.of("a", "b")
                    .map(id -> up(InstanceSpec.of("payments", id, uri).withEndpoint("closed", "http://127.0.0.1:1")))
                    .toList());

            assertThatThrownBy(() -> balancer.call(choice -> {
                        called.add((unreachable ? choice.endpoint("closed") : choice.endpoint()).uri());
                        throw new ConnectException();
                    }))
                    .isInstanceOf(ConnectException.class);
        }
        assertThat(called).hasSize(unreachable ? 2 : 1);
    }

    @Test
    void aPostIsNotRepeatedIfTheHttpClientFailsToResendIt() throws IOException {
        ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
        URI uri = URI.create("http://127.0.0.1:" + server.getLocalPort());
        CompletableFuture<Void> crash = CompletableFuture.runAsync(() -> {
            try (Socket accepted = server.accept();
                    server) {
                assertThat(accepted.getInputStream().read()).isEqualTo('P');
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });

        assertThatThrownBy(() -> balancer.call(choice -> {
                    called.add(id(choice));
                    HttpURLConnection post = (HttpURLConnection) uri.toURL().openConnection();
                    post.setRequestMethod("POST");
                    return post.getInputStream();
                }))
                .isInstanceOf(IOException.class);

        crash.join();
        assertThat(called).hasSize(1);
    }

    @Test
    void anInstanceOnProbationGetsOneCallAtATime() {
        OutlierEjection outliers = new OutlierEjection(OutlierLimits.DEFAULT, now::get);
        Balancer timed = Balancer.over(() -> snapshot).outliers(outliers).build();
        failuresOf100(timed, new IOException());

        now.set(Duration.ofSeconds(10).toNanos());
        assertThat(count("i-0", 30, timed::choose)).isEqualTo(1);
        outliers.failed(up("i-0"));
        now.set(Duration.ofSeconds(29).toNanos());
        assertThat(count("i-0", 30, timed::choose)).isZero();
        now.set(Duration.ofSeconds(30).toNanos());
        assertThat(count("i-0", 30, timed::choose)).isEqualTo(1);
        outliers.succeeded(up("i-0"));
        assertThat(count("i-0", 30, timed::choose)).isEqualTo(10);
    }

    @Test
    void rotatesOverAFilteredListAndUsesEjectedOrUnknownInstancesLast() {
        assertThat(count("i-0", 100, () -> balancer.chooseAmong(up(2), Set.of())))
                .isEqualTo(50);
        failuresOf100(balancer, new IOException());

        assertThat(count("i-1", 10, () -> balancer.chooseAmong(up("i-0", "i-1", "x"), Set.of())))
                .isEqualTo(10);
        assertThat(id(balancer.chooseAmong(up(2), Set.of(up("i-1").key())))).isEqualTo("i-0");
        assertThat(id(balancer.chooseAmong(List.of(up("x")), Set.of()))).isEqualTo("x");
        assertThatThrownBy(() -> balancer.chooseAmong(up(1), Set.of(up("i-0").key())))
                .isInstanceOf(NoInstanceException.class);
    }

    /** Makes 100 calls, in which instance i-0 throws the given exception, and returns how many of them failed. */
    private int failuresOf100(Balancer through, Exception failure) {
        int failures = 0;
        for (int i = 0; i < 100; i++) {
            try {
                through.call(choice -> {
                    called.add(id(choice));
                    if (id(choice).equals("i-0")) {
                        throw failure;
                    }
                    return "ok";
                });
            } catch (Exception e) {
                assertThat(e).isSameAs(failure);
                failures++;
            }
        }
        return failures;
    }

    private static long count(String id, int calls, Supplier<Choice> choices) {
        return Stream.generate(choices)
                .limit(calls)
                .filter(choice -> id(choice).equals(id))
                .count();
    }

    private static String id(Choice choice) {
        return choice.instance().key().instanceId();
    }

    /** Has the name of Apache HttpClient's exception for a full pool. */
    @SuppressWarnings("serial")
    private static final class ConnectionRequestTimeoutException extends IOException {}
}
