package fleets;

import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** A report each second, which Consul's libraries leave to their users. */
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
            System.err.println("heartbeat: " + e); // as when its node is killed; the next one follows
        }
    }
}
