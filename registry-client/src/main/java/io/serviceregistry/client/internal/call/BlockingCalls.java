package io.serviceregistry.client.internal.call;

import io.serviceregistry.client.ErrorDetails;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.Outcome;
import io.serviceregistry.client.RegistryException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** Waits for calls on behalf of the blocking API. An interrupt ends the wait and is preserved, but the call continues. */
public final class BlockingCalls {
    private BlockingCalls() {}

    /** Returns the result of a call, or throws its exception. */
    public static <T> T join(CompletableFuture<T> future, boolean write) {
        try {
            return future.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException known ? known : new IllegalStateException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw interrupted(write, e);
        }
    }

    /** Returns the result of a call that has no lasting effect, or empty as soon as one of {@code cancellations} completes. */
    public static <T> Optional<T> joinUnless(CompletableFuture<T> future, CompletableFuture<?>... cancellations) {
        CompletableFuture<?>[] all = Arrays.copyOf(cancellations, cancellations.length + 1);
        all[cancellations.length] = future;
        join(CompletableFuture.anyOf(all), false);
        return Stream.of(cancellations).anyMatch(CompletableFuture::isDone)
                ? Optional.empty()
                : Optional.of(future.join());
    }

    /** Waits for the future up to the timeout. Returns true if it completed, normally or exceptionally. */
    public static boolean await(CompletableFuture<?> future, Duration timeout) {
        try {
            future.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException | ExecutionException e) {
            return future.isDone();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Returns the exception for a thread that was interrupted while it waited. An interrupted write is indeterminate. */
    public static RegistryException interrupted(boolean write, InterruptedException cause) {
        Outcome outcome = write ? Outcome.INDETERMINATE : Outcome.NOT_APPLIED;
        ErrorDetails details = new ErrorDetails(ErrorReason.CANCELLED, outcome, !write, Map.of());
        return GrpcExceptionMapper.exception(details, "interrupted while waiting for a response", cause);
    }
}
