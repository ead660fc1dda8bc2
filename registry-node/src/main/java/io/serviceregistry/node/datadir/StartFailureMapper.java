package io.serviceregistry.node.datadir;

import io.serviceregistry.internal.SystemErrors;
import io.serviceregistry.node.codec.CorruptSnapshotException;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.fault.Causes;
import io.serviceregistry.node.fault.ExitCode;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.raft.storage.DamagedLogException;
import io.serviceregistry.node.replication.UnsupportedFeatureLevelException;
import org.jspecify.annotations.Nullable;

/** Converts exceptions thrown during startup into one-line, actionable error messages. */
public final class StartFailureMapper {
    private StartFailureMapper() {}

    /** Returns an exception with the exit code and the operator-facing message for a startup failure. */
    public static StartException explain(NodeConfig config, Throwable failure) {
        if (SystemErrors.isAddressInUse(failure) && config.node().replica().isEmpty()) {
            return new StartException(
                    ExitCode.PORT_BUSY,
                    "raft address of " + config.node().id() + ": "
                            + config.self().raft() + " (expected: a free port; another process listens there)",
                    failure);
        }
        String dataDir = "node.data-dir: " + config.node().dataDir();
        CorruptSnapshotException snapshot = find(failure, CorruptSnapshotException.class);
        if (snapshot != null) {
            return new StartException(
                    ExitCode.DATA_DIRECTORY,
                    dataDir + " holds a damaged snapshot: " + oneLine(snapshot.getMessage()),
                    failure);
        }
        UnsupportedFeatureLevelException level = find(failure, UnsupportedFeatureLevelException.class);
        if (level != null) {
            return new StartException(ExitCode.NEWER_LEVEL, dataDir + ": " + level.getMessage(), failure);
        }
        DamagedLogException log = find(failure, DamagedLogException.class);
        if (log != null) {
            return new StartException(
                    ExitCode.DATA_DIRECTORY,
                    dataDir + " holds a damaged log: " + oneLine(log.getMessage()) + recovery(config),
                    failure);
        }
        return new StartException(
                ExitCode.START_FAILED, "the node cannot start: " + oneLine(Causes.root(failure)), failure);
    }

    private static String recovery(NodeConfig config) {
        return ". If the other members are a majority, move the directory aside, start this node, and run: registryctl"
                + " members replace " + config.node().id() + ". Otherwise keep the directory and run: registry-node"
                + " --config FILE --salvage BACKUP";
    }

    private static <T extends Throwable> @Nullable T find(Throwable failure, Class<T> type) {
        return Causes.of(failure)
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst()
                .orElse(null);
    }

    private static String oneLine(@Nullable Object message) {
        return String.valueOf(message).replaceAll("\\s+", " ");
    }
}
