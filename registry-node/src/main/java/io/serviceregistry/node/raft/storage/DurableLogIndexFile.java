package io.serviceregistry.node.raft.storage;

import io.serviceregistry.internal.file.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * A file that records how far this node's log was durable and committed. At startup, the log and snapshots must reach at least that far.
 *
 * <p>A damaged log can resemble a shorter one: Ratis treats an entry whose length points beyond the end of the file as an unfinished write,
 * and drops it with all later entries. The node would then have lost entries that it acknowledged. Committed entries are never removed, so
 * a log that ends below the mark is damaged, regardless of the cause.
 *
 * <p>The file holds two copies of one record, which are written alternately. After a torn write or damage to one copy, the previous mark is
 * still available. Thread-safe.
 *
 * <pre>
 * record   magic (8 bytes), term (8), index (8), CRC-32C of these (4); the second copy starts at byte 512
 * </pre>
 */
public final class DurableLogIndexFile {
    /** A log index and the node's term at that time. Neither decreases in the low-water mark. */
    public record Mark(long term, long index) implements Comparable<Mark> {
        static final Mark NONE = new Mark(0, -1);

        @Override
        public int compareTo(Mark other) {
            return Comparator.comparingLong(Mark::index)
                    .thenComparingLong(Mark::term)
                    .compare(this, other);
        }
    }

    private static final long MAGIC = 0x89_52_45_47_4C_4F_57_4DL; // a non-text byte, then "REGLOWM"
    private static final int RECORD_BYTES = 3 * Long.BYTES + Integer.BYTES;
    static final int COPY_BYTES = 512; // one sector, so that a write never touches both copies

    private final Path file;
    private Mark mark;
    private int nextCopy;

    private DurableLogIndexFile(Path file, Mark mark, int nextCopy) {
        this.file = file;
        this.mark = mark;
        this.nextCopy = nextCopy;
    }

    /** Opens the mark file, or creates it with {@link Mark#NONE}. Throws {@link DamagedLogException} if neither copy is intact. */
    public static DurableLogIndexFile open(Path file) throws IOException {
        if (Files.notExists(file)) {
            create(file, Mark.NONE);
        }
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
        Optional<Mark> first = copy(bytes, 0);
        Optional<Mark> second = copy(bytes, 1);
        Mark mark = Stream.concat(first.stream(), second.stream())
                .max(Comparator.naturalOrder())
                .orElseThrow(
                        () -> new DamagedLogException(file + " is damaged: the minimum length of the log is unknown"));
        return new DurableLogIndexFile(file, mark, first.filter(mark::equals).isPresent() ? 1 : 0);
    }

    /** Returns the stored mark, or empty if the file is missing or has no intact copy. Read-only. */
    static Optional<Mark> read(Path file) throws IOException {
        return copies(file).max(Comparator.naturalOrder());
    }

    /** Returns the intact copies in a file of this format; none if it is missing. */
    static Stream<Mark> copies(Path file) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(Files.exists(file) ? Files.readAllBytes(file) : new byte[0]);
        return Stream.concat(copy(bytes, 0).stream(), copy(bytes, 1).stream());
    }

    /** Replaces the file atomically by one with this mark in both copies. */
    static void create(Path file, Mark mark) throws IOException {
        Path unfinished = file.resolveSibling(file.getFileName() + ".unfinished");
        ByteBuffer both = ByteBuffer.allocate(COPY_BYTES + RECORD_BYTES);
        both.put(record(mark)).position(COPY_BYTES).put(record(mark)).flip();
        write(unfinished, both, 0);
        Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
        DurableFiles.fsyncParent(file);
    }

    public synchronized Mark mark() {
        return mark;
    }

    /** Raises the mark and fsyncs it. A lower term or index is ignored. */
    synchronized void raise(Mark to) throws IOException {
        Mark higher = new Mark(Math.max(mark.term(), to.term()), Math.max(mark.index(), to.index()));
        if (!higher.equals(mark)) {
            write(file, record(higher), (long) nextCopy * COPY_BYTES);
            mark = higher;
            nextCopy = 1 - nextCopy;
        }
    }

    static ByteBuffer record(Mark mark) {
        ByteBuffer record = ByteBuffer.allocate(RECORD_BYTES);
        record.putLong(MAGIC).putLong(mark.term()).putLong(mark.index());
        return record.putInt(checksum(record, 0)).flip();
    }

    private static Optional<Mark> copy(ByteBuffer bytes, int number) {
        int start = number * COPY_BYTES;
        if (bytes.capacity() < start + RECORD_BYTES
                || bytes.getLong(start) != MAGIC
                || bytes.getInt(start + 3 * Long.BYTES) != checksum(bytes, start)) {
            return Optional.empty();
        }
        return Optional.of(new Mark(bytes.getLong(start + Long.BYTES), bytes.getLong(start + 2 * Long.BYTES)));
    }

    private static int checksum(ByteBuffer bytes, int start) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes.array(), start, 3 * Long.BYTES);
        return (int) checksum.getValue();
    }

    private static void write(Path to, ByteBuffer bytes, long position) throws IOException {
        try (FileChannel channel = FileChannel.open(to, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            long at = position;
            while (bytes.hasRemaining()) {
                at += channel.write(bytes, at);
            }
            channel.force(true);
        }
    }
}
