package io.serviceregistry.cli.apply;

import io.serviceregistry.cli.time.CliClock;
import io.serviceregistry.cli.time.PollingDeadline;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.RegistryException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/** The limits and the retry policy of commands that write many resources. */
public final class BulkWrites {

    /** The limit of a transaction. */
    public static final int MAX_BATCH_OPERATIONS = 64;

    /** Maximum size of the values of a batch of several keys. A quarter of the default rate limit, so that other writers get a turn. */
    public static final int MAX_BATCH_BYTES = 64 << 10;

    /** Maximum number of concurrent requests. Enough to share each fsync among many writes, and far less than a node queues. */
    static final int MAX_IN_FLIGHT = 128;

    /** How long one write is retried while the registry is overloaded. */
    private static final Duration MAX_THROTTLED = Duration.ofMinutes(10);

    private BulkWrites() {}

    /** Runs a write, and repeats it while a rate limit rejects it. */
    public static <T> T throttled(CliClock clock, Supplier<T> write) {
        PollingDeadline retries = retries(clock);
        while (true) {
            try {
                return write.get();
            } catch (RegistryException e) {
                if (!isThrottled(e) || !retries.pause()) {
                    throw e;
                }
            }
        }
    }

    /** Returns the result of a call, which has a deadline, or throws the exception that the blocking API would throw. */
    static <T> T await(CompletableFuture<T> call) {
        try {
            return call.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    static PollingDeadline retries(CliClock clock) {
        return PollingDeadline.of(clock, MAX_THROTTLED, Duration.ofMillis(200));
    }

    static boolean isThrottled(RuntimeException failure) {
        return failure instanceof RegistryException rejected && rejected.reason() == ErrorReason.OVERLOADED;
    }
}
