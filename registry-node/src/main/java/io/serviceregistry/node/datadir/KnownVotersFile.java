package io.serviceregistry.node.datadir;

import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.identity.DirectoryVersion;
import io.serviceregistry.node.identity.KnownVoters;
import io.serviceregistry.node.identity.VoterId;
import io.serviceregistry.node.storage.file.RedundantFile;
import io.serviceregistry.node.storage.file.StorageRepairRecorder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Properties;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Stores the {@link KnownVoters} in {@code voters.properties} in the data directory. */
public final class KnownVotersFile implements KnownVoters.Store {
    private static final String NAME = "voters.properties";
    private static final String DIRECTORY = "directory.";
    private static final String MEMBERS = "members";
    private static final String REPORTERS = "reporters";
    private static final String FIRST_READY = "first-ready-millis";

    private final RedundantFile file;
    private final KnownVoters loaded;

    KnownVotersFile(Path directory, VoterId self, StorageRepairRecorder repairs) throws IOException {
        this.file = in(directory);
        KnownVoters found = parse(file.recover(repairs).orElseGet(Properties::new));
        DirectoryVersion own = found.directories().get(self.nodeId());
        // The recovery of an earlier release leaves this file behind.
        this.loaded = own != null && own.incarnation().equals(self.incarnation()) ? found : KnownVoters.NONE;
    }

    /** Reads the file of a stopped node, without repairing it. */
    static KnownVoters read(Path directory) throws IOException {
        return parse(in(directory).read().orElseGet(Properties::new));
    }

    private static RedundantFile in(Path directory) {
        return new RedundantFile(directory.resolve(NAME), "The data directories of the members. Do not edit.");
    }

    /** Returns the content of the file when it was opened. */
    public KnownVoters loaded() {
        return loaded;
    }

    @Override
    public void write(KnownVoters voters) throws IOException {
        Properties properties = new Properties();
        voters.directories().forEach((node, version) -> properties.setProperty(DIRECTORY + node, version.toString()));
        properties.setProperty(MEMBERS, join(voters.members()));
        properties.setProperty(REPORTERS, join(voters.reporters()));
        properties.setProperty(FIRST_READY, Long.toString(voters.firstReadyMillis()));
        file.write(properties);
    }

    static String join(Set<?> values) {
        return values.stream().map(Object::toString).sorted().collect(Collectors.joining(" "));
    }

    static <T> Set<T> split(String text, Function<String, T> parser) {
        return Stream.of(text.split(" ", -1))
                .filter(word -> !word.isEmpty())
                .map(parser)
                .collect(Collectors.toSet());
    }

    private static KnownVoters parse(Properties properties) throws IOException {
        try {
            return new KnownVoters(
                    properties.stringPropertyNames().stream()
                            .filter(key -> key.startsWith(DIRECTORY))
                            .collect(Collectors.toMap(
                                    key -> key.substring(DIRECTORY.length()),
                                    key -> DirectoryVersion.parse(properties.getProperty(key)))),
                    split(properties.getProperty(MEMBERS, ""), member -> member),
                    split(properties.getProperty(REPORTERS, ""), address -> HostPort.parse(REPORTERS, address)),
                    Long.parseLong(properties.getProperty(FIRST_READY, "0")));
        } catch (IllegalArgumentException e) {
            throw new IOException(NAME + ": " + e.getMessage() + " (expected: the file as the node wrote it)", e);
        }
    }
}
