package io.serviceregistry.node.storage.file;

import io.serviceregistry.internal.file.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;

/**
 * A small properties file that is stored twice, as NAME and NAME.copy, each with a checksum. Damage to either is repaired from the other.
 *
 * <p>The copies can differ after a crash during a write. Either is correct then, because that write had not returned.
 */
public final class RedundantFile {
    /**
     * Matches the date that {@link Properties#store} writes in the second line. Older releases and Ratis write files that way, and do not
     * update the second copy.
     */
    private static final Pattern WITHOUT_CHECKSUM =
            Pattern.compile("#.*\\R#\\w{3} \\w{3} \\d\\d \\d\\d:\\d\\d:\\d\\d ");

    private final Path file;
    private final Path copy;
    private final String comment;

    /**
     * @param comment a one-line description that is written into the file as a comment
     */
    public RedundantFile(Path file, String comment) {
        this.file = file;
        this.copy = file.resolveSibling(file.getFileName() + ".copy");
        this.comment = comment;
    }

    /** Returns the content, or empty if neither copy exists. Throws {@link DamagedFileException} if neither is intact. Read-only. */
    public Optional<Properties> read() throws IOException {
        Optional<Properties> intact = ChecksummedProperties.read(file);
        if (intact.isEmpty()) {
            intact = readOlderFormat();
        }
        if (intact.isEmpty()) {
            intact = ChecksummedProperties.read(copy);
        }
        if (intact.isEmpty() && (Files.exists(file) || Files.exists(copy))) {
            throw new DamagedFileException(file);
        }
        return intact;
    }

    /** Returns the content like {@link #read}, and rewrites both copies unless both are intact and equal. */
    public Optional<Properties> recover(StorageRepairRecorder repairs) throws IOException {
        Optional<Properties> content = read();
        Optional<Properties> first = ChecksummedProperties.read(file);
        Optional<Properties> second = ChecksummedProperties.read(copy);
        if (content.isEmpty() || (first.equals(content) && second.equals(content))) {
            return content;
        }
        boolean isFirstDamaged = first.isEmpty() && !hasOlderFormat();
        boolean isSecondDamaged = first.isPresent() && second.isEmpty();
        write(content.get());
        if (isFirstDamaged || isSecondDamaged) {
            repairs.record(
                    StorageRepairRecorder.Kind.METADATA,
                    "Restored the damaged or missing file %s from %s"
                            .formatted(isFirstDamaged ? file : copy, (isFirstDamaged ? copy : file).getFileName()));
        }
        return content;
    }

    /** Returns true if the file was last written by a release without checksum support. */
    public boolean hasOlderFormat() throws IOException {
        return readOlderFormat().isPresent();
    }

    /** Writes and fsyncs both copies of the file. */
    public void write(Properties properties) throws IOException {
        ChecksummedProperties.write(properties, comment, copy, file);
    }

    /** Returns a faster writer for this file, which writes the second copy on the given executor. */
    public SingleSectorFile inOneSector(Executor executor) {
        return new SingleSectorFile(file, copy, comment, executor);
    }

    public void delete() throws IOException {
        Files.deleteIfExists(copy);
        Files.deleteIfExists(file);
        DurableFiles.fsyncParent(file);
    }

    private Optional<Properties> readOlderFormat() throws IOException {
        return ChecksummedProperties.readBytes(file)
                .filter(content -> !ChecksummedProperties.hasChecksum(content))
                .filter(content -> Files.notExists(copy)
                        || WITHOUT_CHECKSUM
                                .matcher(new String(content, StandardCharsets.ISO_8859_1))
                                .lookingAt())
                .flatMap(ChecksummedProperties::parse);
    }
}
