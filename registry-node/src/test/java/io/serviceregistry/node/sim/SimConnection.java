package io.serviceregistry.node.sim;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.replication.NotProposedException;
import io.serviceregistry.node.replication.WritePriority;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/** The connection of one simulated client. It stays with one node until a call fails, and retries writes with their request ids. */
final class SimConnection {
    private static final int ATTEMPTS = 5;

    /** A client operation that must take effect at most once. */
    private record Write(
            WritePriority priority,
            Command command,
            long operation,
            Consumer<CommandResult> onResult,
            Runnable onAbandoned) {}

    private final SimCluster cluster;
    private final SimClientCalls calls;
    private final SimInvariantChecker checker;
    private final String clientId;
    private SimNode node;
    private long sequence;
    private long lowestUnanswered = 1;

    SimConnection(SimCluster cluster, SimClientCalls calls, String clientId) {
        this.cluster = cluster;
        this.calls = calls;
        this.checker = cluster.checker();
        this.clientId = clientId;
        this.node = cluster.anyClientNode();
    }

    /** Calls the current node, and invokes exactly one of the two callbacks. After a failure, the next call goes to the next node. */
    <T> void call(
            long timeoutNanos,
            Function<SimNode, CompletableFuture<T>> handler,
            Consumer<T> onResponse,
            Consumer<Throwable> onFailure) {
        calls.call(node, timeoutNanos, handler, onResponse, failure -> {
            node = calls.nextNode(node);
            onFailure.accept(failure);
        });
    }

    /** Sends a write whose result is not needed. */
    void write(WritePriority priority, Command command) {
        write(priority, command, result -> {}, () -> {});
    }

    /** Sends a write, and retries it on other nodes until it gets a result or runs out of attempts. */
    void write(WritePriority priority, Command command, Consumer<CommandResult> onResult, Runnable onAbandoned) {
        Write write = new Write(priority, command, checker.newOperation(), onResult, onAbandoned);
        attempt(write, new RequestId(clientId, ++sequence, lowestUnanswered, RequestId.ISSUED_UNKNOWN), ATTEMPTS);
    }

    private void attempt(Write write, RequestId request, int left) {
        // The submission id is passed as a far-future deadline, which only distinguishes this attempt from others of
        // the same request.
        long submission = checker.newSubmission(write.operation());
        LoggedCommand logged = new LoggedCommand(request, submission, write.command());
        long timeoutNanos = cluster.world().between(500, 7_000);
        call(
                timeoutNanos + 200 * SimWorld.MILLI,
                target -> {
                    CompletableFuture<CommandResult> done =
                            target.writes().submit(write.priority(), logged, Duration.ofNanos(timeoutNanos));
                    var unused = done.whenComplete((result, failure) -> {
                        if (failure instanceof NotProposedException) {
                            checker.notProposed(submission);
                        }
                    });
                    return done;
                },
                result -> {
                    checker.acknowledged(request, result);
                    lowestUnanswered = Math.max(lowestUnanswered, request.sequence() + 1);
                    write.onResult().accept(result);
                },
                failure -> {
                    if (left > 1 && !cluster.isQuiet()) {
                        attempt(write, cluster.bug().retryId(request, () -> ++sequence), left - 1);
                    } else {
                        write.onAbandoned().run();
                    }
                });
    }
}
