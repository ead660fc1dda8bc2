package io.serviceregistry.examples.payment;

import io.grpc.Server;
import io.serviceregistry.client.Registration;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ReportedStatus;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Shuts a service down without losing a call: reports DRAINING, finishes the in-flight calls, and only then deregisters.
 *
 * <p>The order matters. A server that stops while it is still UP rejects calls. Deregistering first would also stop the traffic, but
 * operators would not see that the instance is still working. Callers that have not seen the status change yet receive a gRPC GOAWAY, and
 * send new calls elsewhere.
 */
record GracefulShutdown(Server server, Registration registration, RegistryClient client) {

    private static final Duration DRAIN_REPORT_TIMEOUT = Duration.ofSeconds(2); // short: the registry may be down
    private static final Duration SERVER_STOP_TIMEOUT = Duration.ofSeconds(10); // a container's usual grace period

    /** Runs the shutdown and returns a summary. Blocks for at most about fifteen seconds. */
    String run() {
        boolean acknowledged = awaitAcknowledged(registration.updateStatus(ReportedStatus.DRAINING));
        boolean completed = stopServer();
        client.close(); // deregisters
        return (completed ? "stopped" : "stopped with calls in flight")
                + (acknowledged ? "" : ", registry not notified");
    }

    private static boolean awaitAcknowledged(Future<?> draining) {
        try {
            draining.get(DRAIN_REPORT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (ExecutionException | TimeoutException e) {
            return false; // fenced, rejected, or the registry is unreachable
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private boolean stopServer() {
        try {
            if (server.shutdown().awaitTermination(SERVER_STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                return true;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        server.shutdownNow();
        return false;
    }
}
