package io.serviceregistry.client.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KnownHostsTest {

    private final Map<String, List<InetAddress>> names = new HashMap<>();
    private final Queue<Runnable> threads = new ArrayDeque<>();
    private final Queue<Runnable> later = new ArrayDeque<>();
    private final AtomicInteger news = new AtomicInteger();
    private boolean isFull;
    private boolean isOutOfThreads;
    private final KnownHosts hosts = new KnownHosts(this::lookUp, this::startThread, later::add, news::incrementAndGet);

    @Test
    void anAddressIsItsOwnAnswer() throws UnknownHostException {
        assertThat(hosts.of(Set.of("10.0.0.7", "::1")))
                .isEqualTo(new KnownHosts.Answer(
                        Map.of(
                                "10.0.0.7",
                                List.of(address(10, 0, 0, 7)),
                                "::1",
                                List.of(InetAddress.getAllByName("::1"))),
                        false));
        assertThat(threads).isEmpty();
    }

    @Test
    void aNameFollowsWhenItWasLookedUp() throws UnknownHostException {
        names.put("h", List.of(address(10, 0, 0, 1)));
        assertThat(hosts.of(Set.of("h"))).isEqualTo(new KnownHosts.Answer(Map.of(), true));
        runThreads();
        assertThat(news).hasValue(1);
        assertThat(hosts.of(Set.of("h"))).isEqualTo(new KnownHosts.Answer(names, false));
        assertThat(threads).as("a cached name is not looked up again").isEmpty();
    }

    @Test
    void aNameThatIsNotFoundIsLookedUpAgainAndAgain() throws UnknownHostException {
        hosts.of(Set.of("h"));
        runThreads();
        assertThat(hosts.of(Set.of("h"))).isEqualTo(new KnownHosts.Answer(Map.of(), false));
        runLater();
        runThreads();
        assertThat(news).as("only the first failure is notified").hasValue(1);
        names.put("h", List.of(address(10, 0, 0, 1)));
        runLater();
        runThreads();
        assertThat(news).hasValue(2);
        assertThat(hosts.of(Set.of("h")).addresses()).isEqualTo(names);
    }

    @Test
    void whatIsKnownStaysWhileNameServersFailAndChangesWhenTheHostMoves() throws UnknownHostException {
        List<InetAddress> first = List.of(address(10, 0, 0, 1), address(10, 0, 0, 2));
        names.put("h", first);
        hosts.of(Set.of("h"));
        runThreads();

        names.clear();
        refresh();
        names.put("h", List.of(first.get(1), first.get(0)));
        refresh();
        assertThat(hosts.of(Set.of("h")).addresses()).containsEntry("h", first);
        assertThat(news).hasValue(1);

        names.put("h", List.of(address(10, 0, 0, 3)));
        refresh();
        assertThat(hosts.of(Set.of("h")).addresses()).isEqualTo(names);
        assertThat(news).hasValue(2);
    }

    @Test
    void slowNamesTakeSoManyThreadsAndNoMore() {
        Set<String> many = IntStream.range(0, 50).mapToObj(i -> "h" + i).collect(Collectors.toSet());
        hosts.of(many);
        hosts.refresh();
        assertThat(threads).hasSize(KnownHosts.MAX_LOOK_UPS);
        runThreads();
        assertThat(later).hasSize(many.size());
        assertThat(hosts.of(many).awaited()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(classes = {RejectedExecutionException.class, Error.class})
    void withoutAThreadANameIsLookedUpLater(Class<? extends Throwable> thrown) throws UnknownHostException {
        names.put("h", List.of(address(10, 0, 0, 1)));
        isFull = true;
        isOutOfThreads = thrown == Error.class;
        assertThat(hosts.of(Set.of("h")).awaited()).isTrue();
        isFull = false;
        runLater();
        runThreads();
        assertThat(hosts.of(Set.of("h")).addresses()).isEqualTo(names);
    }

    @Test
    void afterTheEndNothingIsLookedUp() {
        hosts.of(Set.of("h"));
        runThreads();
        hosts.close();
        runLater();
        hosts.refresh();
        assertThat(hosts.of(Set.of("other"))).isEqualTo(new KnownHosts.Answer(Map.of(), false));
        assertThat(threads).isEmpty();
    }

    private void refresh() {
        hosts.refresh();
        runThreads();
    }

    private void runThreads() {
        for (Runnable next = threads.poll(); next != null; next = threads.poll()) {
            next.run();
        }
    }

    private void runLater() {
        for (int due = later.size(); due > 0; due--) {
            later.remove().run();
        }
    }

    private void startThread(Runnable task) {
        if (isFull && isOutOfThreads) {
            throw new Error("unable to create native thread"); // JUnit would abort on an OutOfMemoryError
        }
        if (isFull) {
            throw new RejectedExecutionException("full");
        }
        threads.add(task);
    }

    private InetAddress[] lookUp(String name) throws UnknownHostException {
        List<InetAddress> found = names.get(name);
        if (found == null) {
            throw new UnknownHostException(name);
        }
        return found.toArray(InetAddress[]::new);
    }

    private static InetAddress address(int... bytes) throws UnknownHostException {
        return InetAddress.getByAddress(
                new byte[] {(byte) bytes[0], (byte) bytes[1], (byte) bytes[2], (byte) bytes[3]});
    }
}
