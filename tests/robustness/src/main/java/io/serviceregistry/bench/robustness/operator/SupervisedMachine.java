package io.serviceregistry.bench.robustness.operator;

import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.load.GrpcErrorDetailsReader;
import io.serviceregistry.bench.robustness.checker.DigestChecker;
import io.serviceregistry.bench.robustness.operator.NodeLaunch.Expectation;
import io.serviceregistry.bench.robustness.workload.SingleNodeClient;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.proto.v1.StatusResponse;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One set of ports with a data directory, and the node that runs there. Only {@link #takesWorkload} is thread-safe. */
final class SupervisedMachine implements AutoCloseable {
    private static final Duration STATUS_DEADLINE = Duration.ofSeconds(2);
    private static final long STATUS_INTERVAL_NANOS = Duration.ofMillis(200).toNanos();

    /** The exit codes with which a joining node relies on its supervisor for a restart. */
    private static final Set<Integer> RESTART_CODES = Set.of(73, 74);

    /** The exit code of a running node whose directory the others reject. It waits after a restart. */
    private static final int DIRECTORY_REJECTED = 77;

    /** The exit codes of a crash or a faulty setup, which are no valid way to reject a data directory. */
    private static final Set<Integer> CRASH_CODES = Set.of(1, 2, 3, 10, 11, 70);

    private final String name;
    private final RegistryCluster processes;
    private final SingleNodeClient client;
    private NodeLaunch launch;
    private @Nullable CompletableFuture<StatusResponse> pending;
    private StatusResponse status = StatusResponse.getDefaultInstance();
    private long polledNanos = System.nanoTime();
    private boolean running;
    private boolean paused;
    private boolean responded;
    private boolean wasReady;
    private volatile boolean takesWorkload;

    SupervisedMachine(String name, RegistryCluster processes) {
        this.name = name;
        this.processes = processes;
        this.client = new SingleNodeClient(name, processes.address(name), processes.operator(), Runnable::run);
        this.launch = new NodeLaunch(name, List.of(), Expectation.MEMBER, true, true);
    }

    String name() {
        return name;
    }

    SingleNodeClient client() {
        return client;
    }

    NodeLaunch launch() {
        return launch;
    }

    /** Changes the expectation at once, and the configuration from the next start. */
    void configure(NodeLaunch next) {
        launch = next;
    }

    void start() {
        processes.start(name);
        running = true;
    }

    /** Kills the node if it runs. */
    void kill() {
        takesWorkload = false;
        if (running) {
            processes.kill(name);
        }
        running = false;
        paused = false;
        responded = false;
        wasReady = false;
        forgetStatus();
    }

    void pause() {
        takesWorkload = false;
        paused = true;
        processes.process(name).pause();
        forgetStatus();
    }

    void resume() {
        if (paused) {
            processes.process(name).resume();
            paused = false;
        }
    }

    /** Returns true if the node runs and is not paused. */
    boolean isActive() {
        return running && !paused;
    }

    /** Returns true if the node runs, but has not responded yet. */
    boolean isStarting() {
        return isActive() && !responded;
    }

    boolean takesWorkload() {
        return takesWorkload;
    }

    /** Returns the latest status. If the last request failed, it has only the failure, as the reason for not being ready. */
    StatusResponse status() {
        return status;
    }

    String describe() {
        return name + " at index " + status.getHeader().getLogIndex() + ": "
                + (status.getReady() ? "ready" : status.getNotReadyReason());
    }

    /** Handles an exit of the node, polls its status, and checks both against the expectation. Does not block. */
    void supervise(DigestChecker digests, Consumer<String> progress) {
        if (!isActive()) {
            return;
        }
        OptionalInt exitCode = processes.process(name).exitCode();
        if (exitCode.isPresent()) {
            progress.accept("  " + name + " exited with code " + exitCode.getAsInt());
            onExit(exitCode.getAsInt());
        } else if (pending != null && pending.isDone()) {
            onResponse(pending, digests);
            pending = null;
        } else if (pending == null && System.nanoTime() - polledNanos >= STATUS_INTERVAL_NANOS) {
            polledNanos = System.nanoTime();
            pending = client.call(
                    AdminServiceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance(), STATUS_DEADLINE);
        }
    }

    private void onExit(int code) {
        boolean restarts = code == DIRECTORY_REJECTED
                ? launch.expectation() != Expectation.MEMBER
                : !wasReady && RESTART_CODES.contains(code);
        kill();
        if (restarts) {
            start();
        } else if (launch.expectation() == Expectation.MEMBER || CRASH_CODES.contains(code)) {
            throw new IllegalStateException(name + " exited unexpectedly with code " + code);
        }
    }

    private void onResponse(CompletableFuture<StatusResponse> response, DigestChecker digests) {
        try {
            status = response.join();
            responded = true;
        } catch (CompletionException e) {
            status = StatusResponse.newBuilder()
                    .setNotReadyReason(
                            String.valueOf(GrpcErrorDetailsReader.cause(e).getMessage()))
                    .build();
            responded |= GrpcErrorDetailsReader.isFromNode(e);
        }
        takesWorkload = responded && launch.expectation() != Expectation.OTHER_CLUSTER;
        wasReady |= status.getReady();
        if (status.getReady() && launch.expectation() == Expectation.REJECTED) {
            throw new ViolationException("OwnHistory", name + " is ready on a data directory that is not a member's");
        }
        if (status.getReady() && takesWorkload) {
            digests.add(name, status.getHeader().getLogIndex(), status.getStateDigest());
        }
    }

    private void forgetStatus() {
        pending = null;
        status = StatusResponse.getDefaultInstance();
    }

    @Override
    public void close() {
        client.close();
    }
}
