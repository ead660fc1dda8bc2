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

class AsyncHostCacheTest {

    private final Map<String, List<InetAddress>> names = new HashMap<>();
    private final Queue<Runnable> threads = new ArrayDeque<>();
    private final Queue<Runnable> retries = new ArrayDeque<>();
    private final AtomicInteger notifications = new AtomicInteger();
    private boolean isFull;
    private boolean isOutOfThreads;
    private final AsyncHostCache hosts =
            new AsyncHostCache(this::lookUp, this::startThread, retries::add, notifications::incrementAndGet);

    @Test
    void resolvesIpLiteralsImmediately() throws UnknownHostException {
        assertThat(hosts.resolve(Set.of("10.0.0.7", "::1")))
                .isEqualTo(new AsyncHostCache.Result(
                        Map.of(
                                "10.0.0.7",
                                List.of(address(10, 0, 0, 7)),
                                "::1",
                                List.of(InetAddress.getAllByName("::1"))),
                        false));
        assertThat(threads).isEmpty();
    }

    @Test
    void resolvesNamesInTheBackground() throws UnknownHostException {
        names.put("h", List.of(address(10, 0, 0, 1)));
        assertThat(hosts.resolve(Set.of("h"))).isEqualTo(new AsyncHostCache.Result(Map.of(), true));
        runThreads();
        assertThat(notifications).hasValue(1);
        assertThat(hosts.resolve(Set.of("h"))).isEqualTo(new AsyncHostCache.Result(names, false));
        assertThat(threads).as("a cached name is not looked up again").isEmpty();
    }

    @Test
    void retriesFailedLookups() throws UnknownHostException {
        hosts.resolve(Set.of("h"));
        runThreads();
        assertThat(hosts.resolve(Set.of("h"))).isEqualTo(new AsyncHostCache.Result(Map.of(), false));
        runRetries();
        runThreads();
        assertThat(notifications).as("only the first failure is notified").hasValue(1);
        names.put("h", List.of(address(10, 0, 0, 1)));
        runRetries();
        runThreads();
        assertThat(notifications).hasValue(2);
        assertThat(hosts.resolve(Set.of("h")).addresses()).isEqualTo(names);
    }

    @Test
    void keepsCachedAddressesUntilDnsReturnsOthers() throws UnknownHostException {
        List<InetAddress> first = List.of(address(10, 0, 0, 1), address(10, 0, 0, 2));
        names.put("h", first);
        hosts.resolve(Set.of("h"));
        runThreads();

        names.clear();
        refresh();
        names.put("h", List.of(first.get(1), first.get(0)));
        refresh();
        assertThat(hosts.resolve(Set.of("h")).addresses()).containsEntry("h", first);
        assertThat(notifications).hasValue(1);

        names.put("h", List.of(address(10, 0, 0, 3)));
        refresh();
        assertThat(hosts.resolve(Set.of("h")).addresses()).isEqualTo(names);
        assertThat(notifications).hasValue(2);
    }

    @Test
    void limitsConcurrentLookups() {
        Set<String> many = IntStream.range(0, 50).mapToObj(i -> "h" + i).collect(Collectors.toSet());
        hosts.resolve(many);
        hosts.refresh();
        assertThat(threads).hasSize(AsyncHostCache.MAX_LOOKUPS);
        runThreads();
        assertThat(retries).hasSize(many.size());
        assertThat(hosts.resolve(many).lookupPending()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(classes = {RejectedExecutionException.class, Error.class})
    void retriesIfNoThreadIsAvailable(Class<? extends Throwable> thrown) throws UnknownHostException {
        names.put("h", List.of(address(10, 0, 0, 1)));
        isFull = true;
        isOutOfThreads = thrown == Error.class;
        assertThat(hosts.resolve(Set.of("h")).lookupPending()).isTrue();
        isFull = false;
        runRetries();
        runThreads();
        assertThat(hosts.resolve(Set.of("h")).addresses()).isEqualTo(names);
    }

    @Test
    void startsNoLookupAfterClose() {
        hosts.resolve(Set.of("h"));
        runThreads();
        hosts.close();
        runRetries();
        hosts.refresh();
        assertThat(hosts.resolve(Set.of("other"))).isEqualTo(new AsyncHostCache.Result(Map.of(), false));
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

    private void runRetries() {
        for (int due = retries.size(); due > 0; due--) {
            retries.remove().run();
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
