package io.serviceregistry.spring;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.context.ConfigurableApplicationContext;

/** Sends HTTP requests to an application in a loop, with one thread per path, until it is closed. */
final class ContinuousHttpLoad implements AutoCloseable {

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicInteger responses = new AtomicInteger();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private volatile boolean stopped;

    ContinuousHttpLoad(ConfigurableApplicationContext application, String... paths) {
        for (String path : paths) {
            threads.execute(() -> {
                while (!stopped) {
                    String response = TestApplications.get(application, path);
                    responses.incrementAndGet();
                    if (!response.startsWith("200 ")) {
                        failures.add(response);
                    }
                }
            });
        }
    }

    int responses() {
        return responses.get();
    }

    List<String> failures() {
        return List.copyOf(failures);
    }

    /** Stops sending requests, and waits for the last response. */
    @Override
    public void close() throws InterruptedException {
        stopped = true;
        threads.shutdown();
        threads.awaitTermination(30, TimeUnit.SECONDS);
    }
}
