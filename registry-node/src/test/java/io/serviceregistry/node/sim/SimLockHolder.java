package io.serviceregistry.node.sim;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.kv.ByteValue;
import io.serviceregistry.node.core.kv.KeyOperation;
import io.serviceregistry.node.core.kv.KeyTransaction;
import io.serviceregistry.node.core.kv.KeyValue;
import io.serviceregistry.node.core.lock.AcquireLock;
import io.serviceregistry.node.core.lock.CloseSession;
import io.serviceregistry.node.core.lock.OpenSession;
import io.serviceregistry.node.core.lock.ReleaseLock;
import io.serviceregistry.node.core.lock.SessionSpec;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.replication.WritePriority;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * A simulated client that competes for one lock. As the holder, it reads a counter and writes the next value, on the condition that it
 * still holds the lock. It sometimes pauses between the read and the write for longer than its TTL, and then writes all the same.
 * Sometimes an operator takes the lock away meanwhile.
 */
final class SimLockHolder {
    static final QualifiedName LOCK = new QualifiedName("default", "lock");
    static final QualifiedName COUNTER = new QualifiedName("default", "counter");
    static final String OPERATOR = "lock-operator-";
    static final long TTL_MILLIS = 1_500;
    private static final long RENEWAL_NANOS = TTL_MILLIS * SimWorld.MILLI / 3;
    private static final long NO_SESSION = 0;

    private final SimCluster cluster;
    private final SimWorld world;
    private final SimConnection connection;
    private final SimConnection operator;
    private long session = NO_SESSION;
    private long usedToken;
    private long pausedUntilNanos;

    SimLockHolder(SimCluster cluster, SimClientCalls calls, int number) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.connection = new SimConnection(cluster, calls, "holder-" + number);
        this.operator = new SimConnection(cluster, calls, OPERATOR + number);
    }

    /** Starts once the cluster has reached the feature level of keys, as the API of a real node requires. */
    void start() {
        if (cluster.leader()
                .filter(leader -> leader.views().current().image().featureLevel() >= FeatureLevel.KEY_VALUE)
                .isPresent()) {
            renew();
            compete();
        } else if (!cluster.isQuiet()) {
            world.after(RENEWAL_NANOS, this::start);
        }
    }

    private void renew() {
        if (cluster.isQuiet()) {
            return;
        }
        world.after(RENEWAL_NANOS, this::renew);
        long id = session;
        if (id != NO_SESSION && world.nowNanos() >= pausedUntilNanos) {
            connection.call(
                    RENEWAL_NANOS,
                    node -> node.renew(id),
                    result -> cluster.checker().renewed(id, result),
                    failure -> {});
        }
    }

    private void compete() {
        if (cluster.isQuiet()) {
            return;
        }
        if (session == NO_SESSION) {
            write(WritePriority.REGISTRATION, new OpenSession(SessionSpec.of(LOCK, TTL_MILLIS)), outcome -> {
                session = outcome instanceof CommandOutcome.Registered opened ? opened.leaseId() : NO_SESSION;
                compete();
            });
            return;
        }
        write(WritePriority.REGISTRATION, new AcquireLock(LOCK, session, "", true), outcome -> {
            long token = outcome instanceof CommandOutcome.Updated granted ? granted.modifiedRevision() : 0;
            if (token == 0) {
                competeLater();
            } else if (token == usedToken) {
                release(); // an abandoned write with this token may still be applied, and would undo a second increment
            } else {
                usedToken = token;
                read(token);
            }
        });
    }

    private void competeLater() {
        world.after(world.between(200, 800), this::compete);
    }

    private void read(long token) {
        connection.call(
                2 * RENEWAL_NANOS,
                node -> node.read(Duration.ofNanos(RENEWAL_NANOS)),
                view -> {
                    long next = counter(view.image()) + 1;
                    long pauseNanos = world.oneIn(4) ? world.between(TTL_MILLIS - 500, 3 * TTL_MILLIS) : 0;
                    pausedUntilNanos = world.nowNanos() + pauseNanos;
                    if (world.oneIn(6)) {
                        operator.write(WritePriority.LEAVE, closeOrRelease(2));
                    }
                    world.after(pauseNanos, () -> increment(token, next));
                },
                failure -> release());
    }

    /** Returns the value of the counter, which is stored in the flags of its key. */
    static long counter(StateImage image) {
        KeyValue entry = image.keys().entries().get(COUNTER);
        return entry == null ? 0 : entry.flags();
    }

    private void increment(long token, long next) {
        List<KeyOperation> operations = List.of(
                KeyOperation.of(KeyOperation.Type.CHECK_LOCK, LOCK.name(), token),
                new KeyOperation(KeyOperation.Type.PUT, COUNTER.name(), ByteValue.EMPTY, next, 0));
        write(WritePriority.KEY_VALUE, new KeyTransaction(COUNTER.namespace(), operations), outcome -> release());
    }

    private void release() {
        write(WritePriority.LEAVE, closeOrRelease(4), outcome -> competeLater());
    }

    private Command closeOrRelease(int closeOneIn) {
        return world.oneIn(closeOneIn) ? new CloseSession(LOCK.namespace(), session) : new ReleaseLock(LOCK, session);
    }

    private void write(WritePriority priority, Command command, Consumer<CommandOutcome> next) {
        connection.write(
                priority,
                command,
                result -> {
                    if (result.outcome() instanceof CommandOutcome.Rejected rejected
                            && rejected.reason() == RejectionReason.SESSION_NOT_FOUND) {
                        session = NO_SESSION;
                    }
                    next.accept(result.outcome());
                },
                this::competeLater);
    }
}
