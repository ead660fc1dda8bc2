package io.serviceregistry.bench.benchmark.compare;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.serviceregistry.bench.load.GrpcChannels;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** Polls the nodes of a benchmarked cluster until they are ready or have a leader. Not thread-safe. */
final class ClusterPoller {
    /** Deadline of one poll: short, but above the response time on a busy machine. */
    private static final Duration DEADLINE = Duration.ofSeconds(1);

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final long POLL_NANOS = 10_000_000;

    private final GrpcCluster contender;

    ClusterPoller(GrpcCluster contender) {
        this.contender = contender;
    }

    /** Returns a channel whose calls fail fast if the node is unreachable. */
    static ManagedChannel channel(String address) {
        return GrpcChannels.builderFor(address).build();
    }

    /** Blocks until the node serves a linearizable read. */
    void awaitReady(String id) {
        String address = contender.addresses().get(contender.ids().indexOf(id));
        awaitListening(id, address);
        ManagedChannel channel = channel(address);
        try {
            await(id + " of " + contender.name() + " to respond", channel, target -> contender.read(target, DEADLINE));
        } finally {
            close(channel);
        }
    }

    /**
     * Waits until the node's port is open. Polls with a plain socket, because failing gRPC calls would take CPU from the nodes whose
     * startup is being timed.
     */
    private void awaitListening(String id, String address) {
        int port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            try {
                new Socket(InetAddress.getLoopbackAddress(), port).close();
                return;
            } catch (IOException e) {
                if (!contender.process(id).isAlive() || System.nanoTime() - deadline > 0) {
                    throw new IllegalStateException(id + " did not start: see " + contender.log(id), e);
                }
                LockSupport.parkNanos(POLL_NANOS);
            }
        }
    }

    /** Returns the id of the leader, waiting until there is one. */
    String leader() {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (System.nanoTime() - deadline < 0) {
            for (int i = 0; i < contender.ids().size(); i++) {
                ManagedChannel channel = channel(contender.addresses().get(i));
                try {
                    if (contender.isLeader(channel, DEADLINE)) {
                        return contender.ids().get(i);
                    }
                } catch (StatusRuntimeException e) {
                    // A node that does not respond is treated as not being the leader.
                } finally {
                    close(channel);
                }
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        throw new IllegalStateException("timed out waiting for a leader of " + contender.name());
    }

    private static void await(String condition, ManagedChannel channel, Consumer<Channel> call) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            try {
                channel.resetConnectBackoff();
                call.accept(channel);
                return;
            } catch (StatusRuntimeException e) {
                if (System.nanoTime() - deadline > 0) {
                    throw new IllegalStateException("timed out after " + TIMEOUT + " waiting for " + condition, e);
                }
                LockSupport.parkNanos(POLL_NANOS);
            }
        }
    }

    private static void close(ManagedChannel channel) {
        channel.shutdownNow();
        try {
            channel.awaitTermination(1, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
