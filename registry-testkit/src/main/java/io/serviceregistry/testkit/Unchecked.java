package io.serviceregistry.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;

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
}
