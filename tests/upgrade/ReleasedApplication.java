import io.serviceregistry.client.ClientTls;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.InstanceWatch;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.Registration;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.client.WatchQuery;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * An application written for the released client library, with default settings. The upgrade tests in .ci compile and run it
 * against that library while the cluster is upgraded from the release to the current version.
 *
 * <p>Keeps instances with short leases registered, and sequentially registers, looks up, watches and deregisters others.
 * Exits with a stack trace at the first failed call, or the first response that contradicts an acknowledged write.
 */
final class ReleasedApplication {
    private static final int KEPT = 50;
    private static final Duration TTL = Duration.ofSeconds(5);
    private static final int AT_ONCE = 20;
    private static final Duration PACE = Duration.ofMillis(50); // leaves the processors to the nodes
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final RegistryClient client;
    private final InstanceWatch watch;
    private final Deque<InstanceKey> acknowledged = new ArrayDeque<>();
    private int count;
    private Duration longest = Duration.ZERO;

    ReleasedApplication(RegistryClient client) {
        this.client = client;
        this.watch = client.watch(WatchQuery.of("kept", "passing"));
    }

    /** Takes the file whose creation ends the run, the addresses, and for a secure cluster the files of the CA and of the token. */
    public static void main(String[] arguments) throws Exception {
        var builder = RegistryClient.builder().addresses(arguments[1].split(","));
        if (arguments.length > 2) {
            builder.tls(ClientTls.trusting(Path.of(arguments[2]))).tokenFile(Path.of(arguments[3]));
        }
        try (RegistryClient client = builder.build()) {
            new ReleasedApplication(client).run(Path.of(arguments[0]));
        }
    }

    void run(Path end) throws Exception {
        List<Registration> registrations = IntStream.range(0, KEPT)
                .mapToObj(i -> InstanceSpec.of("kept", "k" + i, "http://10.0.0.1:" + (8000 + i)))
                .map(spec -> client.keepRegistered(spec.withLease(LeasePolicy.ofTtl(TTL))))
                .toList();
        for (Registration each : registrations) {
            each.awaitRegistered(PATIENCE);
        }
        List<Long> leases = leases();
        System.out.println("keeps " + leases.size() + " instances registered");
        while (!Files.exists(end)) {
            register();
            if (acknowledged.size() > AT_ONCE) {
                deregister();
            }
            check(leases().equals(leases), "an auto-renewed instance was registered again");
            Thread.sleep(PACE.toMillis());
        }
        registrations.forEach(Registration::close);
        while (!acknowledged.isEmpty()) {
            deregister();
        }
        await(() -> watch.current().all().isEmpty(), "the watch did not report the removal of all instances");
        System.out.println("registered " + count + " more, one after the other; the longest call took "
                + longest.toMillis() + " ms");
    }

    private void register() throws InterruptedException {
        InstanceKey key = InstanceKey.of("passing", "p" + ++count);
        timed(() -> client.register(InstanceSpec.of(key).withLease(LeasePolicy.withoutTtl())));
        acknowledged.add(key);
        lookAround();
        await(() -> watch.current().find(key).isPresent(), "the watch did not report " + key);
    }

    private void deregister() throws InterruptedException {
        InstanceKey key = acknowledged.remove();
        timed(() -> client.deregister(key));
        lookAround();
        await(() -> watch.current().find(key).isEmpty(), "the watch did not report the removal of " + key);
    }

    private void lookAround() {
        Set<InstanceKey> found = new TreeSet<>();
        timed(() -> client.discover(ServiceQuery.of("passing"))).instances().forEach(each -> found.add(each.key()));
        check(found.equals(new TreeSet<>(acknowledged)), "acknowledged " + acknowledged + ", and found " + found);
    }

    /** Returns the lease ids of the auto-renewed instances, after checking that none has ever expired. */
    private List<Long> leases() {
        List<Instance> kept =
                timed(() -> client.discover(ServiceQuery.of("kept"))).instances();
        check(kept.size() == KEPT, kept.size() + " of " + KEPT + " auto-renewed instances are healthy");
        check(kept.stream().allMatch(each -> each.lapses() == 0), "an auto-renewed lease has expired: " + kept);
        return kept.stream().map(Instance::leaseId).toList();
    }

    private <T> T timed(Supplier<T> call) {
        long began = System.nanoTime();
        T answer = call.get();
        Duration took = Duration.ofNanos(System.nanoTime() - began);
        longest = took.compareTo(longest) > 0 ? took : longest;
        return answer;
    }

    private static void await(BooleanSupplier condition, String otherwise) throws InterruptedException {
        long began = System.nanoTime();
        while (!condition.getAsBoolean()) {
            check(System.nanoTime() - began < PATIENCE.toNanos(), otherwise);
            Thread.sleep(10);
        }
    }

    private static void check(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalStateException(otherwise);
        }
    }
}
