package io.serviceregistry.node.datadir;

import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.cluster.NodeAddresses;
import io.serviceregistry.node.config.cluster.PortType;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.membership.address.AddressBookEntry;
import io.serviceregistry.node.membership.address.AddressBookStore;
import io.serviceregistry.node.storage.file.RedundantFile;
import io.serviceregistry.node.storage.file.StorageRepairRecorder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores the addresses of the cluster's nodes in {@code addresses.properties} in the data directory. */
public final class AddressBookFile implements AddressBookStore {
    private static final Logger LOG = LoggerFactory.getLogger(AddressBookFile.class);
    private static final String NAME = "addresses.properties";
    private static final String GENERATION = ".generation";

    private final RedundantFile file;
    private final List<AddressBookEntry> loaded;
    private final Executor writer;

    /** Reads the stored addresses. {@code writer} is a serial executor that may block on disk I/O. */
    AddressBookFile(Path directory, Executor writer, StorageRepairRecorder repairs) throws IOException {
        this.file = in(directory);
        this.writer = writer;
        this.loaded = parse(file.recover(repairs).orElseGet(Properties::new));
    }

    /** Returns the peer addresses that a stopped node knows. Its configuration may lack the members that were added or moved later. */
    static List<HostPort> knownPeers(NodeConfig config) {
        List<AddressBookEntry> stored;
        try {
            stored = parse(in(config.node().dataDir()).read().orElseGet(Properties::new));
        } catch (IOException e) {
            stored = List.of(); // damage must not prevent a salvage or a recovery
        }
        return Stream.concat(
                        config.cluster().members().stream().map(ClusterMember::peer),
                        stored.stream().map(entry -> new ClusterMember(entry.nodeId(), entry.addresses()).peer()))
                .distinct()
                .toList();
    }

    private static RedundantFile in(Path directory) {
        return new RedundantFile(directory.resolve(NAME), "Where the nodes said that they are. Do not edit.");
    }

    @Override
    public Collection<AddressBookEntry> load() {
        return loaded;
    }

    @Override
    public void save(Collection<AddressBookEntry> entries) {
        Properties properties = new Properties();
        for (AddressBookEntry entry : entries) {
            String id = entry.nodeId();
            properties.setProperty(id + GENERATION, Long.toString(entry.generation()));
            for (PortType port : PortType.values()) {
                properties.setProperty(id + '.' + port.key(), entry.addresses().text(port));
            }
        }
        writer.execute(() -> write(properties));
    }

    private void write(Properties properties) {
        try {
            file.write(properties);
        } catch (IOException e) {
            LOG.warn(
                    "Failed to store the addresses of the other nodes: this node must rediscover them after a"
                            + " restart",
                    e);
        }
    }

    private static List<AddressBookEntry> parse(Properties properties) throws IOException {
        try {
            return properties.stringPropertyNames().stream()
                    .filter(key -> key.endsWith(GENERATION))
                    .map(key -> entry(key.substring(0, key.length() - GENERATION.length()), properties))
                    .toList();
        } catch (IllegalArgumentException e) {
            throw new IOException(NAME + ": " + e.getMessage() + " (expected: the file as the node wrote it)", e);
        }
    }

    private static AddressBookEntry entry(String id, Properties properties) {
        return new AddressBookEntry(
                id,
                Long.parseLong(properties.getProperty(id + GENERATION)),
                NodeAddresses.parse(port -> properties.getProperty(id + '.' + port.key())));
    }
}
