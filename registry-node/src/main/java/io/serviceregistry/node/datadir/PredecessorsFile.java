package io.serviceregistry.node.datadir;

import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.storage.file.RedundantFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Properties;
import java.util.Set;

/**
 * Stores the peer addresses of the cluster that a recovery has replaced, in {@code predecessors.properties} in the data
 * directory. A later recovery extends the file instead of moving it aside.
 */
final class PredecessorsFile {

    private static final String NAME = "predecessors.properties";
    private static final String PEERS = "peers";

    private final RedundantFile file;

    PredecessorsFile(Path directory) {
        this.file =
                new RedundantFile(directory.resolve(NAME), "Where the cluster ran before its recovery. Do not edit.");
    }

    /** Returns an empty set if the directory was not created by a recovery. */
    Set<HostPort> read() throws IOException {
        String peers = file.read().orElseGet(Properties::new).getProperty(PEERS, "");
        return KnownVotersFile.split(peers, address -> HostPort.parse(NAME, address));
    }

    /** Like {@link #read}, but ignores damage, which must not prevent the next recovery. */
    Set<HostPort> readIfIntact() {
        try {
            return read();
        } catch (IOException e) {
            return Set.of();
        }
    }

    void write(Set<HostPort> addresses) throws IOException {
        Properties properties = new Properties();
        properties.setProperty(PEERS, KnownVotersFile.join(addresses));
        file.write(properties);
    }
}
