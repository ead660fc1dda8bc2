package io.serviceregistry.node.datadir;

import io.serviceregistry.internal.file.StagedFile;
import io.serviceregistry.node.codec.UnknownCommandException;
import io.serviceregistry.node.codec.file.BackupFile;
import io.serviceregistry.node.codec.file.BackupMetadata;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.fault.ExitCode;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.raft.storage.DamagedLogException;
import io.serviceregistry.node.raft.storage.LogSalvage;
import io.serviceregistry.node.time.SystemClock;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Converts the data directory of a stopped node into an ordinary backup. Only reads the directory, which may be a read-only mount. */
public final class DataDirectorySalvage {
    /** The limit of {@code peer_addresses} in backup.proto. */
    private static final int MAX_PEERS = 64;

    private final LogSalvage.Result result;
    private final BackupMetadata origin;

    private DataDirectorySalvage(LogSalvage.Result result, BackupMetadata origin) {
        this.result = result;
        this.origin = origin;
    }

    /**
     * Reads the state from the node's data directory.
     *
     * @param version the version of this program, for the backup header
     * @throws StartException if the node is running, or no state can be read from the directory
     */
    @SuppressWarnings("try") // the lock is held but never referenced
    public static DataDirectorySalvage of(NodeConfig config, String version) throws StartException {
        Path dataDir = config.node().dataDir();
        String prefix = "node.data-dir: " + dataDir + " cannot be salvaged: ";
        LogSalvage.Result result;
        try (Closeable lock = DataDirectory.lockToRead(dataDir)) {
            result = LogSalvage.of(dataDir.resolve("raft"), config.cluster().id());
        } catch (DamagedLogException e) {
            throw new StartException(ExitCode.DATA_DIRECTORY, prefix + e.getMessage(), e);
        } catch (IOException e) {
            throw new StartException(ExitCode.DATA_DIRECTORY, prefix + e, e);
        } catch (UnknownCommandException e) {
            throw new StartException(ExitCode.NEWER_LEVEL, prefix + e.getMessage(), e);
        }
        if (result.image().featureLevel() > FeatureLevel.NEWEST) {
            throw new StartException(
                    ExitCode.NEWER_LEVEL,
                    prefix + "feature level " + result.image().featureLevel() + " needs a newer version");
        }
        List<String> peers = AddressBookFile.knownPeers(config).stream()
                .limit(MAX_PEERS)
                .map(HostPort::toString)
                .toList();
        long nowMillis = new SystemClock().wallMillis();
        var origin = new BackupMetadata(config.cluster().id(), config.node().id(), version, nowMillis, peers, true);
        return new DataDirectorySalvage(result, origin);
    }

    /** Writes the backup to a new file. The file is either complete and durable, or absent. */
    public void writeTo(Path file) throws StartException {
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new StartException(ExitCode.USAGE, file + " exists (expected: the name of a new file)");
        }
        if (!Files.isDirectory(file.toAbsolutePath().resolveSibling(""))) {
            throw new StartException(ExitCode.USAGE, file + " cannot be written: its directory does not exist");
        }
        try (StagedFile staged = StagedFile.createNamed(file, file.getFileName() + ".unfinished")) {
            staged.write(channel -> write(Channels.newOutputStream(channel)));
            staged.commit();
        } catch (IOException e) {
            throw new StartException(ExitCode.START_FAILED, file + " cannot be written: " + e, e);
        }
    }

    /** Writes the backup to a stream, without closing the stream. */
    public void writeTo(OutputStream out) throws StartException {
        try {
            write(out);
        } catch (IOException e) {
            throw new StartException(ExitCode.START_FAILED, "the backup cannot be written: " + e, e);
        }
    }

    private void write(OutputStream out) throws IOException {
        BackupFile.write(new CatalogView(result.image()), origin, new BufferedOutputStream(out));
    }

    /** Returns report lines on the contents of the backup and on writes that may be missing. The last line is the summary. */
    public List<String> report() {
        StateImage image = result.image();
        long last = image.logIndex();
        long committed = result.committedIndex();
        List<String> lines = new ArrayList<>();
        result.warnings().forEach(warning -> lines.add("WARNING: " + warning));
        if (committed > last) {
            lines.add("WARNING: entries " + (last + 1) + " to " + committed
                    + " were committed and are lost here: prefer another survivor or a newer backup");
        }
        lines.add(
                committed < 0
                        ? "proved committed: nothing"
                        : "proved committed: up to index " + Math.min(committed, last));
        if (committed < last) {
            lines.add("included, but not proved committed: index " + (committed + 1) + " to " + last
                    + ", which may hold writes that were never acknowledged");
        }
        lines.add(
                "may be missing: acknowledged writes that only the other members stored; of several survivors, use the"
                        + " one with the highest term, then the highest index");
        lines.add("salvaged " + image.instances() + " instances of cluster " + origin.clusterId() + " at revision "
                + image.revision() + " from " + origin.nodeId() + ": last term "
                + image.scalars().term() + ", last index " + last);
        return lines;
    }
}
