package io.serviceregistry.node.boot;

import io.serviceregistry.node.net.limits.ReadinessCheckTracker;
import io.serviceregistry.node.net.limits.ReconnectPolicy;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The first phase of a shutdown, which moves the clients of a load balancer to other nodes while this node still serves them. The load
 * balancer gets half of the time to notice that the node is not ready, because the node cannot know how many failed checks that takes. The
 * clients get the other half to reconnect. A node without a load balancer skips the phase.
 *
 * @param failReadiness makes the node report that it is not ready, in every protocol
 */
record ClientHandoff(ReconnectPolicy reconnects, Runnable failReadiness, Clock clock) {
    private static final Logger LOG = LoggerFactory.getLogger(ClientHandoff.class);

    /** The time between two groups of clients that are sent away. */
    private static final Duration TURN = Duration.ofMillis(150);

    /** Blocks until the clients have left, or the timeout has elapsed. */
    void run(Duration timeout) throws InterruptedException {
        Duration detection = timeout.dividedBy(2);
        ReadinessCheckTracker checks = reconnects.readinessChecks();
        Optional<Duration> nextCheck = checks.findTimeToNextCheck(detection);
        if (nextCheck.isEmpty()) {
            return;
        }
        long startNanos = clock.monotonicNanos();
        long failures = checks.failures();
        failReadiness.run();
        sleepUntil(startNanos + Math.min(nextCheck.get().toNanos(), detection.toNanos()));
        if (checks.failures() == failures) {
            return; // the checks have ended
        }
        LOG.info(
                "A load balancer checks /readyz: serving its clients for up to {} ms (stop.handoff)",
                timeout.toMillis());
        sleepUntil(startNanos + detection.toNanos());
        long endNanos = startNanos + timeout.toNanos();
        while (reconnects.sendAwayBeforeStop() && endNanos - clock.monotonicNanos() > 0) {
            TimeUnit.NANOSECONDS.sleep(Math.min(TURN.toNanos(), endNanos - clock.monotonicNanos()));
        }
    }

    private void sleepUntil(long nanos) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(nanos - clock.monotonicNanos());
    }
}
