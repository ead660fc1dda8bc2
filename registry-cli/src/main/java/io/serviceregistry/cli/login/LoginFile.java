package io.serviceregistry.cli.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.serviceregistry.cli.io.StagedFiles;
import io.serviceregistry.cli.time.CliClock;
import io.serviceregistry.cli.time.PollingDeadline;
import io.serviceregistry.internal.file.FileMode;
import io.serviceregistry.internal.file.TextFileReader;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The file of one login, which only its owner can read. It is replaced atomically, so reading needs no lock. A change needs the
 * {@link #lock}: a provider that rotates refresh tokens ends the session if two processes use the same one.
 */
public record LoginFile(Path path) {
    /** Longer than a renewal with the default timeout, which makes two requests. */
    private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration LOCK_INTERVAL = Duration.ofMillis(50);
    private static final String SUFFIX = ".json";

    /** The exclusive permission to change the file. The operating system releases it if the process dies. */
    public final class Lock implements AutoCloseable {
        private final FileChannel channel;

        private Lock(FileChannel channel) {
            this.channel = channel;
        }

        public void write(Login login) throws IOException {
            try (StagedFiles files = new StagedFiles()) {
                files.addSecret(path, LoginCodec.encode(login).getBytes(UTF_8));
                files.commit();
            }
        }

        public void delete() throws IOException {
            Files.deleteIfExists(path);
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }

    /** Returns the file for a cluster, and creates the directory. A new login to the same target replaces the previous one. */
    public static LoginFile of(Path directory, LoginTarget target) throws IOException {
        Files.createDirectories(directory, FileMode.OWNER_ONLY_DIRECTORY.attributesFor(directory));
        FileMode.OWNER_ONLY_DIRECTORY.applyTo(directory);
        String key = String.join(
                "\n",
                target.clusterId(),
                Long.toString(target.foundingId()),
                target.trust(),
                String.join(",", target.addresses()));
        return new LoginFile(directory.resolve(UUID.nameUUIDFromBytes(key.getBytes(UTF_8)) + SUFFIX));
    }

    /** Returns the files in a directory, or none if it is missing or belongs to another user. */
    public static List<LoginFile> list(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(SUFFIX))
                    .sorted()
                    .map(LoginFile::new)
                    .toList();
        } catch (IOException e) {
            return List.of();
        }
    }

    /** Returns the login, or empty if it was deleted. */
    public Optional<Login> read() throws IOException {
        try {
            return Optional.of(LoginCodec.decode(TextFileReader.read(path)));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    /** Waits for the lock. Its file is never deleted, because two processes could then lock different files of that name. */
    public Lock lock(CliClock clock) throws IOException {
        Path file = path.resolveSibling(Objects.requireNonNull(path.getFileName()) + ".lock");
        FileChannel channel = FileChannel.open(
                file,
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
                FileMode.OWNER_ONLY.attributesFor(file));
        try {
            PollingDeadline deadline = PollingDeadline.of(clock, LOCK_TIMEOUT, LOCK_INTERVAL);
            while (!tryLock(channel)) {
                if (!deadline.pause()) {
                    throw new IOException("another registryctl, which may be suspended, has locked " + file);
                }
            }
            return new Lock(channel);
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    private static boolean tryLock(FileChannel channel) throws IOException {
        try {
            return channel.tryLock() != null;
        } catch (OverlappingFileLockException e) {
            return false; // held by another thread
        }
    }
}
