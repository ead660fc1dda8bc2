package io.serviceregistry.cli.kubernetes.exporter;

import io.serviceregistry.cli.kubernetes.api.KubeStatusException;
import io.serviceregistry.cli.kubernetes.model.KubeExportObject;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The concurrent writes of one Service, each to another object. Never blocks. Not thread-safe. */
final class WriteBatch<O extends KubeExportObject> {
    /** A write that the API server has confirmed, with the object that it stored or deleted. */
    record Confirmed<O>(O object, boolean deleted, boolean asWritten) {}

    private final Function<ObjectWrite<O>, Future<Confirmed<O>>> start;
    private final List<Future<Confirmed<O>>> running = new ArrayList<>();
    private final List<ObjectWrite<O>> last = new ArrayList<>();
    private @Nullable String rejection;
    private @Nullable IOException failure;

    /** Starts the writes. */
    WriteBatch(List<ObjectWrite<O>> writes, Function<ObjectWrite<O>, Future<Confirmed<O>>> start) {
        this.start = start;
        for (ObjectWrite<O> write : writes) {
            if (write.last()) {
                last.add(write);
            } else {
                running.add(start.apply(write));
            }
        }
    }

    /** Reports the writes that were confirmed since the previous call, and returns true if all writes have ended. */
    boolean advance(Consumer<Confirmed<O>> confirmed) {
        List<Future<Confirmed<O>>> ended =
                running.stream().filter(Future::isDone).toList();
        running.removeAll(ended);
        ended.forEach(write -> collect(write, confirmed));
        // After a failure, the next batch repeats the first writes. A rejection may be permanent, so it holds nothing
        // back.
        if (running.isEmpty() && failure == null) {
            last.forEach(write -> running.add(start.apply(write)));
            last.clear();
        }
        return running.isEmpty();
    }

    /** Returns why the API server rejected or altered one of the objects, or null if it did not. */
    @Nullable
    String rejection() {
        return rejection;
    }

    /** Returns why the API server was unavailable for one of the writes, which may have been applied, or null if it was not. */
    @Nullable
    IOException failure() {
        return failure;
    }

    private void collect(Future<Confirmed<O>> write, Consumer<Confirmed<O>> confirmed) {
        try {
            Confirmed<O> result = write.get();
            confirmed.accept(result);
            if (!result.asWritten()) {
                rejection = "the API server stored other content for "
                        + result.object().name() + ", possibly because of an admission webhook";
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            failure = new InterruptedIOException("interrupted");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof KubeStatusException status && status.concernsOneObject()) {
                rejection = String.valueOf(status.getMessage());
            } else if (e.getCause() instanceof IOException cause) {
                failure = cause;
            } else {
                throw new IllegalStateException("a write failed", e);
            }
        }
    }
}
