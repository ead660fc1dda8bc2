package io.serviceregistry.cli.apply;

import io.serviceregistry.cli.time.CliClock;
import io.serviceregistry.cli.time.PollingDeadline;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.RegistryException;
import java.time.Duration;
import java.util.function.Supplier;

/** The limits and the retry policy of commands that write many resources. */
public final class BulkWrites {

    /** The limit of a transaction. */
    public static final int MAX_BATCH_OPERATIONS = 64;

    /** Maximum size of the values of a batch of several keys. A quarter of the default rate limit, so that other writers get a turn. */
    public static final int MAX_BATCH_BYTES = 64 << 10;

    /** How long one write is retried while the registry is overloaded. */
    private static final Duration MAX_THROTTLED = Duration.ofMinutes(10);

    private BulkWrites() {}

    /** Runs a write, and repeats it while a rate limit rejects it. */
    public static <T> T throttled(CliClock clock, Supplier<T> write) {
        PollingDeadline retries = PollingDeadline.of(clock, MAX_THROTTLED, Duration.ofMillis(200));
        while (true) {
            try {
                return write.get();
            } catch (RegistryException e) {
                if (e.reason() != ErrorReason.OVERLOADED || !retries.pause()) {
                    throw e;
                }
            }
        }
    }
}
