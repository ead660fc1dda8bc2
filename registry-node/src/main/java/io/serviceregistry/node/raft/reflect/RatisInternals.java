package io.serviceregistry.node.raft.reflect;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.DivisionProperties;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageImpl;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;
import org.apache.ratis.thirdparty.io.grpc.stub.CallStreamObserver;
import org.apache.ratis.util.AwaitToRun;
import org.jspecify.annotations.Nullable;

/**
 * All reflective access to Ratis. The members are resolved together before Raft starts, so that an incompatible Ratis version fails at
 * startup rather than during an election or a shutdown. Thread-safe.
 */
public final class RatisInternals {
    private static volatile @Nullable RatisInternals resolved;

    private final Field metadataHolder = field(RaftStorageImpl.class, "metaFile", Object.class);
    private final Field metadataReference = field(metadataHolder.getType(), "ref", AtomicReference.class);
    private final Field appenderStreams = field(GrpcLogAppender.class, "appendLogRequestObserver", Object.class);
    private final Field entryStream = field(appenderStreams.getType(), "appendLog", CallStreamObserver.class);
    private final Field cacheEviction = field(SegmentedRaftLog.class, "cacheEviction", AwaitToRun.class);
    private final Field logWriter = field(SegmentedRaftLog.class, "fileLogWorker", Object.class);
    private final Constructor<?> segmentList =
            constructor("org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogCache$TruncationSegments", 3);
    private final Method purge = method(logWriter.getType().getName(), "purge", segmentList.getDeclaringClass());
    private final Method taskFuture = method(purge.getReturnType().getName(), "getFuture");
    private final Method catchUp = method("org.apache.ratis.server.impl.FollowerInfoImpl", "catchUp");
    private final Method serverState = method("org.apache.ratis.server.impl.RaftServerImpl", "getState");
    private final Method setConfiguration =
            method("org.apache.ratis.server.impl.ServerState", "setRaftConf", LogEntryProto.class);
    private final Field timeouts =
            field("org.apache.ratis.server.impl.RaftServerImpl", "divisionProperties", DivisionProperties.class);

    private RatisInternals() {}

    /**
     * Returns the accessors, and resolves them on the first call.
     *
     * @throws IllegalStateException if this Ratis version lacks one of the members
     */
    public static RatisInternals resolve() {
        RatisInternals internals = resolved;
        if (internals == null) {
            internals = new RatisInternals();
            resolved = internals;
        }
        return internals;
    }

    /** Replaces the object through which Ratis persists its term and vote. */
    @SuppressWarnings("unchecked")
    public void replaceMetadataFile(RaftStorage storage, RaftStorageMetadataFile file) {
        ((AtomicReference<Object>) read(metadataReference, read(metadataHolder, storage))).set(file);
    }

    /** Replaces the object from which a member reads its election timeouts. */
    public void replaceTimeouts(RaftServer.Division division, DivisionProperties replacement) {
        try {
            timeouts.set(division, replacement);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("failed to set " + timeouts, e);
        }
    }

    /** Returns the stream on which the appender sends entries, or null if none is open. */
    public @Nullable CallStreamObserver<?> entryStream(GrpcLogAppender appender) {
        Object streams = read(appenderStreams, appender);
        return streams == null ? null : (CallStreamObserver<?>) read(entryStream, streams);
    }

    /** Returns the thread that evicts the log's cache. */
    public AwaitToRun cacheEviction(RaftLog log) {
        return (AwaitToRun) read(cacheEviction, log);
    }

    /**
     * Returns a future that completes when the log's writer has finished all tasks that are queued now. It never completes if the log is
     * closed first. Blocks while the queue is full.
     */
    public CompletableFuture<?> afterQueuedWrites(RaftLog log) {
        try {
            // A purge of no segments is the only task without an effect.
            Object nothing = segmentList.newInstance("barrier", null, List.of());
            return (CompletableFuture<?>) call(taskFuture, call(purge, read(logWriter, log), nothing));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("failed to call " + segmentList, e);
        }
    }

    /** Makes the leader treat a follower as a voter instead of a joining node. */
    public void markCaughtUp(FollowerInfo follower) {
        call(catchUp, follower);
    }

    /** Makes a member use the configuration of an entry in its log, unless it has a later one. */
    public void adoptConfiguration(RaftServer.Division division, LogEntryProto entry) {
        call(setConfiguration, call(serverState, division), entry);
    }

    private static Object call(Method method, Object owner, Object... arguments) {
        try {
            return method.invoke(owner, arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("failed to call " + method, e);
        }
    }

    private static Object read(Field field, Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("failed to read " + field, e);
        }
    }

    private static Field field(String owner, String name, Class<?> type) {
        try {
            return field(Class.forName(owner), name, type);
        } catch (ClassNotFoundException e) {
            throw unsupported(owner, name, e);
        }
    }

    static Field field(Class<?> owner, String name, Class<?> type) {
        try {
            Field field = owner.getDeclaredField(name);
            if (!type.isAssignableFrom(field.getType())) {
                throw new NoSuchFieldException(field + " (expected: " + type.getName() + ')');
            }
            field.setAccessible(true);
            return field;
        } catch (NoSuchFieldException e) {
            throw unsupported(owner.getName(), name, e);
        }
    }

    static Method method(String owner, String name, Class<?>... parameters) {
        try {
            Method method = Class.forName(owner).getDeclaredMethod(name, parameters);
            method.setAccessible(true);
            return method;
        } catch (ReflectiveOperationException e) {
            throw unsupported(owner, name, e);
        }
    }

    private static Constructor<?> constructor(String owner, int parameters) {
        try {
            Constructor<?> constructor = Arrays.stream(Class.forName(owner).getDeclaredConstructors())
                    .filter(each -> each.getParameterCount() == parameters)
                    .findFirst()
                    .orElseThrow(NoSuchMethodException::new);
            constructor.setAccessible(true);
            return constructor;
        } catch (ReflectiveOperationException e) {
            throw unsupported(owner, "<init>", e);
        }
    }

    private static IllegalStateException unsupported(String owner, String member, Exception cause) {
        return new IllegalStateException(
                "unsupported Ratis version: " + owner + '.' + member
                        + " is missing or has changed; use the version that registry-node depends on",
                cause);
    }
}
