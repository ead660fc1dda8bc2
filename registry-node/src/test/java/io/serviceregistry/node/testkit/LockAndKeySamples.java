package io.serviceregistry.node.testkit;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.kv.ByteValue;
import io.serviceregistry.node.core.kv.KeyLockDelay;
import io.serviceregistry.node.core.kv.KeyOperation;
import io.serviceregistry.node.core.kv.KeyRevision;
import io.serviceregistry.node.core.kv.KeyTransaction;
import io.serviceregistry.node.core.kv.KeyValue;
import io.serviceregistry.node.core.kv.KeyValueImage;
import io.serviceregistry.node.core.kv.KeyValueLimits;
import io.serviceregistry.node.core.kv.SetKeyValueLimits;
import io.serviceregistry.node.core.lease.Lease;
import io.serviceregistry.node.core.lock.AcquireLock;
import io.serviceregistry.node.core.lock.CloseSession;
import io.serviceregistry.node.core.lock.LockClaim;
import io.serviceregistry.node.core.lock.LockFence;
import io.serviceregistry.node.core.lock.LockImage;
import io.serviceregistry.node.core.lock.LockSession;
import io.serviceregistry.node.core.lock.OpenSession;
import io.serviceregistry.node.core.lock.ReleaseLock;
import io.serviceregistry.node.core.lock.SessionName;
import io.serviceregistry.node.core.lock.SessionOrigin;
import io.serviceregistry.node.core.lock.SessionSpec;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.pcollections.TreePMap;

/** Commands and tables of the lock and key-value domains in which every field is set. */
public final class LockAndKeySamples {
    private static final QualifiedName LOCK = name("orders/leader");
    private static final QualifiedName KEY = name("config/db.url");
    private static final SessionSpec SPEC = new SessionSpec(name("consul/zürich"), 30_000, true, 15_000, "{}");
    private static final KeyValueLimits LIMITS = new KeyValueLimits(1 << 20, 500, 4_096);

    public static final List<Command> LOCK_COMMANDS = List.of(
            new OpenSession(SPEC),
            new AcquireLock(LOCK, 37, "10.0.0.3", true),
            new ReleaseLock(LOCK, 37),
            new CloseSession("default", 37));

    public static final List<Command> KEY_COMMANDS = List.of(
            new KeyTransaction(
                    "default",
                    Stream.of(KeyOperation.Type.values())
                            .map(type -> new KeyOperation(type, "k" + type.number(), bytes("v"), -2, 37))
                            .toList()),
            new SetKeyValueLimits(LIMITS));

    public static final Lease SESSION_LEASE = new Lease(37, new SessionName(SPEC.name()), 30_000, 86_420_000, 3);

    private LockAndKeySamples() {}

    public static QualifiedName name(String name) {
        return new QualifiedName("default", name);
    }

    public static ByteValue bytes(String text) {
        return ByteValue.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    public static LockImage locks() {
        LockClaim claim = new LockClaim(new LockClaim.Position(LOCK, 21), 37, "10.0.0.3", 22, 23, 0);
        return new LockImage(
                24,
                TreePMap.singleton(37L, new LockSession(37, SPEC, 20, "", false, SessionOrigin.UNKNOWN)),
                TreePMap.singleton(claim.position(), claim),
                LockFence.NONE);
    }

    /** Returns the tables with the fields of feature level 14, such as a lock that another client has taken away. */
    public static LockImage revokedLocks() {
        LockClaim claim = new LockClaim(new LockClaim.Position(LOCK, 21), 37, "10.0.0.3", 0, 24, 0);
        LockClaim held =
                new LockClaim(new LockClaim.Position(name("orders/report"), 18), 37, "", 19, 19, 1_799_000_060_000L);
        SessionOrigin origin = new SessionOrigin("token:orders", "10.0.0.3", 1_799_000_000_000L);
        return new LockImage(
                24,
                TreePMap.singleton(37L, new LockSession(37, SPEC, 20, "client", true, origin)),
                TreePMap.singleton(claim.position(), claim).plus(held.position(), held),
                LockFence.NONE);
    }

    public static KeyValueImage keys() {
        return KeyValueImage.of(
                new KeyValueImage.Scalars(50, 12, LIMITS),
                TreePMap.singleton(KEY, new KeyValue(KEY, bytes("jdbc:prod"), -2, 30, 50, 37, 2)),
                TreePMap.singleton(name("gone"), new KeyRevision(40, name("gone"))),
                TreePMap.singleton(name("jobs/"), new KeyRevision(20, name("jobs/"))),
                TreePMap.singleton(name("gone"), new KeyLockDelay(name("gone"), 86_410_000)));
    }
}
