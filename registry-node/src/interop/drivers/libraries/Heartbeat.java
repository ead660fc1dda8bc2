package interop;

import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Updates a TTL check once a second, which Consul client libraries leave to the application. */
final class Heartbeat {
    interface Report {
        void send() throws Exception;
    }

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private volatile boolean healthy = true;

    Heartbeat(Report pass, Report fail) {
        timer.scheduleWithFixedDelay(() -> send(healthy ? pass : fail), 0, 1, TimeUnit.SECONDS);
    }

    void healthy(boolean now) {
        healthy = now;
    }

    void stop() {
        timer.shutdown();
    }

    private static void send(Report report) {
        try {
            report.send();
        } catch (Exception e) {
            System.err.println("heartbeat: " + e); // expected if the node was killed; retried in a second
        }
    }
}
