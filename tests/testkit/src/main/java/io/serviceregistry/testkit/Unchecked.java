package io.serviceregistry.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Runs blocking code whose failure ends the test or benchmark. An I/O error becomes an {@link
 * UncheckedIOException}, and an interrupt an {@link IllegalStateException}.
 */
public final class Unchecked {
    public interface Query<T> {
        T get() throws IOException, InterruptedException;
    }

    public interface Action {
        void run() throws IOException, InterruptedException;
    }

    private Unchecked() {}

    public static <T> T get(Query<T> query) {
        try {
            return query.get();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    public static void run(Action action) {
        get(() -> {
            action.run();
            return true;
        });
    }

    /** Runs a trial of a feature of this machine. Returns the message of its failure, or empty if it succeeds. */
    public static Optional<String> findFailure(Action trial) {
        try {
            run(trial);
            return Optional.empty();
        } catch (IllegalStateException | UncheckedIOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /** Runs a cleanup action on every item, even if it fails for some, and then throws the last failure. */
    public static <T> void cleanUpAll(Iterable<T> items, Consumer<T> cleanup) {
        RuntimeException failure = null;
        for (T item : items) {
            try {
                cleanup.accept(item);
            } catch (RuntimeException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }
}
