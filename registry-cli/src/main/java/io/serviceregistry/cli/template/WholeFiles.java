package io.serviceregistry.cli.template;

import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.ExitCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;

/** Replaces files so that a reader finds the old text or the new one. None is replaced before all are on the disk. */
public final class WholeFiles {
    private WholeFiles() {}

    /** Leaves alone those that have their text already, and tells of each other one. A link stays a link. */
    public static void write(Map<Path, String> texts, Consumer<Path> replaced) {
        try {
            Map<Path, Path> staged = new LinkedHashMap<>();
            try {
                for (Map.Entry<Path, String> text : texts.entrySet()) {
                    stage(text.getKey(), text.getValue().getBytes(StandardCharsets.UTF_8), staged);
                }
                for (Map.Entry<Path, Path> file : staged.entrySet()) {
                    Files.move(file.getKey(), file.getValue(), StandardCopyOption.ATOMIC_MOVE);
                    replaced.accept(file.getValue());
                }
            } finally {
                for (Path unfinished : staged.keySet()) {
                    Files.deleteIfExists(unfinished);
                }
            }
        } catch (IOException e) {
            throw new CliException(
                    ExitCode.FAILED,
                    "NOT_WRITTEN",
                    "cannot write " + texts.keySet() + ": " + e.getClass().getSimpleName() + ": " + e.getMessage());
        }
    }

    private static void stage(Path named, byte[] bytes, Map<Path, Path> staged) throws IOException {
        boolean exists = Files.exists(named);
        Path file = exists ? named.toRealPath() : named;
        if (exists && Files.size(file) == bytes.length && Arrays.equals(Files.readAllBytes(file), bytes)) {
            return;
        }
        // Hidden, or "include conf.d/*" would find it.
        Path unfinished = file.resolveSibling("." + UUID.randomUUID() + ".unfinished");
        staged.put(unfinished, file);
        if (exists) {
            Files.copy(file, unfinished, StandardCopyOption.COPY_ATTRIBUTES); // for its owner, where that is allowed
            Files.setPosixFilePermissions(unfinished, Set.of(PosixFilePermission.OWNER_WRITE));
        }
        Files.write(
                unfinished,
                bytes,
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.SYNC);
        if (exists) {
            Files.setPosixFilePermissions(unfinished, Files.getPosixFilePermissions(file));
        }
    }
}
