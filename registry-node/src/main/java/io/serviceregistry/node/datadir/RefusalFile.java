package io.serviceregistry.node.datadir;

import io.serviceregistry.internal.file.DurableFiles;
import io.serviceregistry.node.identity.IdentityConflict;
import io.serviceregistry.node.identity.Refusal;
import io.serviceregistry.node.identity.RefusalStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/**
 * Stores a refusal as {@code start.refused} in the data directory: its message, and then a line with the name of the conflict. The operator
 * clears it by deleting the file.
 */
record RefusalFile(Path file) implements RefusalStore {
    private static final String CONFLICT_PREFIX = "\nconflict: ";

    /** Releases up to 1.1.0 stored only the message. These are their words for the one conflict that affects a node's behaviour. */
    private static final String RELEASED_FORKED_MESSAGE = " has run with other copies ";

    @Override
    public Optional<Refusal> find() throws IOException {
        String[] parts;
        try {
            parts = new String(Files.readAllBytes(file), StandardCharsets.UTF_8).split(CONFLICT_PREFIX, 2);
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
        Optional<IdentityConflict> conflict = parts.length == 1
                ? Optional.of(IdentityConflict.FORKED).filter(forked -> parts[0].contains(RELEASED_FORKED_MESSAGE))
                : Arrays.stream(IdentityConflict.values())
                        .filter(each -> each.name().equals(parts[1].strip()))
                        .findAny();
        IdentityConflict known = conflict.orElse(null);
        // An earlier directory would issue the fencing tokens of its successor again.
        String override = known == IdentityConflict.OUTDATED_COPY || known == IdentityConflict.SUPERSEDED
                ? ". Only if the newer directories are from a test that no client has used, stop their nodes for good, and delete "
                : ". To keep this directory's history instead, stop the nodes of the other one for good, and delete ";
        return Optional.of(new Refusal(known, parts[0].strip() + override + file));
    }

    @Override
    public void write(Refusal refusal) throws IOException {
        Files.writeString(file, refusal.message() + CONFLICT_PREFIX + refusal.conflict() + '\n');
        DurableFiles.fsync(file);
        DurableFiles.fsyncParent(file);
    }
}
