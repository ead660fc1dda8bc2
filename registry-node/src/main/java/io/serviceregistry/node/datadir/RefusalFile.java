package io.serviceregistry.node.datadir;

import io.serviceregistry.internal.file.DurableFiles;
import io.serviceregistry.node.identity.RefusalStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/** Stores a refusal as {@code start.refused} in the data directory. The operator clears it by deleting the file. */
record RefusalFile(Path file) implements RefusalStore {

    @Override
    public Optional<String> find() throws IOException {
        try {
            String reason = new String(Files.readAllBytes(file), StandardCharsets.UTF_8).strip();
            return Optional.of(reason
                    + ". To keep this directory's history instead, stop the nodes of the other one for good, and delete "
                    + file);
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    @Override
    public void write(String reason) throws IOException {
        Files.writeString(file, reason + '\n');
        DurableFiles.fsync(file);
        DurableFiles.fsyncParent(file);
    }
}
