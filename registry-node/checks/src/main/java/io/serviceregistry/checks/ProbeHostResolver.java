package io.serviceregistry.checks;

import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Resolves host names with the system resolver, including its hosts file and search domains. Each blocking lookup runs on its own thread,
 * so an unresponsive name server does not delay other names. Thread-safe.
 */
public final class ProbeHostResolver {
    /** A blocking name lookup, like {@link InetAddress#getAllByName}. */
    interface Resolver {
        InetAddress[] resolve(String host) throws UnknownHostException;
    }

    /** How long a probe waits for a lookup before it uses the last addresses. */
    private static final Duration SLOW_AFTER = Duration.ofMillis(250);

    private static final int MAX_THREADS = 128; // beyond this, a probe is skipped and has no result

    /**
     * The shortest timeout that resolv.conf can set. A lookup that took this long may have reached no name server even if it reports an
     * unknown name, because glibc reports the error of only one of the names that it tries with the search domains.
     */
    private static final long MIN_TIMEOUT_NANOS = Duration.ofSeconds(1).toNanos();

    /** The English texts of {@code EAI_NONAME} and {@code EAI_NODATA} in glibc and musl. */
    private static final List<String> NO_ADDRESS_TEXTS = List.of(
            "Name or service not known",
            "No address associated with hostname",
            "Name does not resolve",
            "Name has no usable address");

    private static final String HOSTS = "hosts:";

    /** Makes each malformed name unique in this JVM, whose cache would otherwise answer without the text of the error. */
    private static final AtomicLong MALFORMED_NAMES = new AtomicLong();

    private final Resolver resolver;
    private final boolean hidesDnsFailures;
    private final LongSupplier nanos;
    private final Duration slowAfter;
    private final ExecutorService threads;

    /** The hosts that are in use, keyed by their own {@code name} object. */
    private final Map<String, WeakReference<Host>> hosts = new WeakHashMap<>();

    /** Creates a resolver whose daemon threads have names that start with {@code name}, and exit when they are idle. */
    public ProbeHostResolver(String name) {
        this(new DefaultThreadFactory(name + "-names", true), InetAddress::getAllByName);
    }

    ProbeHostResolver(ThreadFactory factory, Resolver resolver) {
        this(factory, resolver, systemHidesDnsFailures(), System::nanoTime, SLOW_AFTER);
    }

    ProbeHostResolver(
            ThreadFactory factory,
            Resolver resolver,
            boolean hidesDnsFailures,
            LongSupplier nanos,
            Duration slowAfter) {
        this.hidesDnsFailures = hidesDnsFailures;
        this.slowAfter = slowAfter;
        this.resolver = resolver;
        this.nanos = nanos;
        threads = new ThreadPoolExecutor(0, MAX_THREADS, 30, TimeUnit.SECONDS, new SynchronousQueue<>(), factory);
    }

    /**
     * Returns the host that all checks of a name share. The JVM caches a failure without its cause, so only one of their lookups may learn
     * that the name no longer exists.
     */
    synchronized Host host(String name) {
        WeakReference<Host> known = hosts.remove(name);
        Host host = known == null ? null : known.get();
        if (host == null) {
            host = new Host(name);
        }
        hosts.put(host.name, new WeakReference<>(host));
        return host;
    }

    /** Returns the addresses of a host, or an empty list if it is unknown. The future fails if too many lookups are in progress. */
    public CompletableFuture<List<InetAddress>> addresses(String name) {
        return CompletableFuture.completedFuture(name).thenApply(this::host).thenCompose(Host::addresses);
    }

    /** Parses an IP address without a lookup, and drops its scope. Returns empty for any other text. */
    public static Optional<InetAddress> parseAddress(String host) {
        byte[] bytes = NetUtil.createByteArrayFromIpAddressString(host);
        try {
            return bytes == null ? Optional.empty() : Optional.of(InetAddress.getByAddress(bytes));
        } catch (UnknownHostException e) {
            throw new IllegalStateException("an address has 4 or 16 bytes", e);
        }
    }

    static boolean isAddress(String host) {
        return NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host);
    }

    /** Returns true if this system may report a failure of DNS as an unknown name. */
    private static boolean systemHidesDnsFailures() {
        try {
            return hidesDnsFailures(Files.readAllLines(Path.of("/etc/nsswitch.conf"), StandardCharsets.ISO_8859_1));
        } catch (IOException e) {
            return false; // the C library uses its default sources, or has no such file
        }
    }

    /**
     * Evaluates the lines of nsswitch.conf. glibc reports the error of the last source, so any source after {@code dns} hides its failure.
     * Some versions of systemd's {@code resolve} report their own failures as unknown names.
     */
    static boolean hidesDnsFailures(List<String> lines) {
        return lines.stream()
                .map(line -> line.replaceAll("#.*|\\[[^]]*]", " ").strip())
                .filter(line -> line.startsWith(HOSTS))
                .map(line -> List.of(line.substring(HOSTS.length()).strip().split("\\s+", -1)))
                .anyMatch(sources -> sources.contains("resolve")
                        || !sources.get(sources.size() - 1).equals("dns"));
    }

    void close() {
        threads.shutdownNow();
    }

    /**
     * Returns true if the resolver has answered that a name has no address, and false if it has failed or the cause is unknown. The JDK
     * reports the cause only as the text of {@code gai_strerror}, which depends on the C library and the locale. A name with an empty label
     * yields the local text for an unknown name, without a query to a name server.
     */
    private boolean isNegativeAnswer(String host, UnknownHostException failure) {
        String message = String.valueOf(failure.getMessage());
        if (NO_ADDRESS_TEXTS.stream().anyMatch(message::endsWith)) {
            return true;
        }
        String malformed = "unknown.." + MALFORMED_NAMES.incrementAndGet() + ".invalid";
        try {
            var unused = resolver.resolve(malformed);
            return false;
        } catch (UnknownHostException unknown) {
            return message.equals(String.valueOf(unknown.getMessage()).replace(malformed, host));
        }
    }

    /**
     * The target host of health checks. To survive a DNS outage, it reuses its last addresses while lookups are slow or fail, for at most
     * {@link HealthCheckEngine#MAX_RESULT_AGE}. It forgets them if the name no longer exists, because another service may get them.
     */
    final class Host {
        private final String name;
        private List<InetAddress> last = List.of();
        private CompletableFuture<List<InetAddress>> lookup = CompletableFuture.completedFuture(List.of());

        /** True if no lookup has started since the last successful one. Otherwise the first started at {@link #unconfirmedSinceNanos}. */
        private boolean confirmed;

        private long unconfirmedSinceNanos;
        private volatile boolean possiblyDeleted;

        private Host(String name) {
            this.name = name;
        }

        /**
         * Returns the addresses of the host, or an empty list if it is unknown.
         *
         * @throws java.util.concurrent.RejectedExecutionException if too many lookups are in progress
         */
        synchronized CompletableFuture<List<InetAddress>> addresses() {
            if (isAddress(name)) {
                return CompletableFuture.completedFuture(resolve()); // an IP literal is parsed without blocking
            }
            if (confirmed) {
                confirmed = false;
                unconfirmedSinceNanos = nanos.getAsLong();
            } else if (nanos.getAsLong() - unconfirmedSinceNanos >= HealthCheckEngine.MAX_RESULT_AGE.toNanos()) {
                last = List.of();
            }
            if (lookup.isDone()) {
                lookup = CompletableFuture.supplyAsync(this::resolve, threads);
            }
            return last.isEmpty()
                    ? lookup.copy()
                    : lookup.copy().completeOnTimeout(last, slowAfter.toMillis(), TimeUnit.MILLISECONDS);
        }

        /** Returns true if the host keeps its addresses although its name was reported as unknown, because DNS may have failed instead. */
        boolean isPossiblyDeleted() {
            return possiblyDeleted;
        }

        private List<InetAddress> resolve() {
            long startNanos = nanos.getAsLong();
            try {
                return onAnswer(List.of(resolver.resolve(name)));
            } catch (UnknownHostException e) {
                boolean quick = nanos.getAsLong() - startNanos < MIN_TIMEOUT_NANOS;
                if (!last().isEmpty() && isNegativeAnswer(name, e)) {
                    if (quick && !hidesDnsFailures) {
                        return onAnswer(List.of());
                    }
                    possiblyDeleted = true;
                }
                return last();
            }
        }

        private synchronized List<InetAddress> onAnswer(List<InetAddress> addresses) {
            last = addresses;
            confirmed = true;
            possiblyDeleted = false;
            return addresses;
        }

        private synchronized List<InetAddress> last() {
            return last;
        }
    }
}
