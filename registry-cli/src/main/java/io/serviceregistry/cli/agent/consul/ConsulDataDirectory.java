package io.serviceregistry.cli.agent.consul;

import io.serviceregistry.cli.agent.JsonStateFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The folder of the state files. The agents of a host may share it, so each Consul node has its own file, which its agent locks. Not
 * thread-safe.
 */
final class ConsulDataDirectory implements AutoCloseable {
    private static final Pattern STATE_FILE = Pattern.compile("consul-node-(.+)\\.json");

    private final Path folder;
    private final Map<String, FileChannel> locks = new HashMap<>();

    ConsulDataDirectory(Path folder) {
        this.folder = folder.toAbsolutePath().normalize();
    }

    JsonStateFile fileOf(String node) {
        return new JsonStateFile(folder.resolve("consul-node-" + node + ".json"), "consul_agent_state");
    }

    /** Throws if the folder can never be written. A full disk is no such reason. */
    void requireWritable() throws IOException {
        Path existing = folder;
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        if (!Files.isDirectory(existing) || !Files.isWritable(existing)) {
            throw new AccessDeniedException(existing.toString());
        }
    }

    /** Locks the file of a node. Returns false only if another agent has locked it: a full disk may have no room for a lock file. */
    boolean claim(String node) {
        try {
            Files.createDirectories(folder);
            FileChannel channel =
                    FileChannel.open(lockFileOf(node), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            locks.put(node, channel);
            return channel.tryLock() != null;
        } catch (OverlappingFileLockException e) {
            return false;
        } catch (IOException e) {
            return true;
        }
    }

    /** Returns the nodes whose files match, the most recently written first. */
    List<String> nodes(Predicate<JsonStateFile> matches) throws IOException {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> STATE_FILE.matcher(String.valueOf(file.getFileName())))
                    .filter(Matcher::matches)
                    .map(name -> name.group(1))
                    .filter(node -> matches.test(fileOf(node)))
                    .sorted(Comparator.comparingLong(
                            node -> -fileOf(node).path().toFile().lastModified()))
                    .toList();
        }
    }

    /** Deletes the files of a node that this agent has claimed. */
    void delete(String node) throws IOException {
        Files.deleteIfExists(fileOf(node).path());
        Files.deleteIfExists(lockFileOf(node));
    }

    void deleteIfEmpty() throws IOException {
        try {
            Files.deleteIfExists(folder);
        } catch (DirectoryNotEmptyException inUse) {
            // Another agent of the host has services in this namespace.
        }
    }

    @Override
    public void close() throws IOException {
        for (FileChannel lock : locks.values()) {
            lock.close();
        }
    }

    private Path lockFileOf(String node) {
        return folder.resolve("consul-node-" + node + ".lock");
    }
}
