package io.serviceregistry.bench.robustness.storage;

import static io.serviceregistry.bench.robustness.storage.NodeDataFiles.SECTOR_BYTES;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** The kinds of file corruption that can be injected. Files are changed in place, so a running node sees the corruption too. */
enum FileCorruption {
    BIT_FLIP,
    ZEROED_SECTOR,
    GARBAGE,
    TRUNCATION,
    DELETION;

    /** Corrupts a file. The first changed byte is at or before {@code offset}. */
    void apply(Path file, long offset, RandomGenerator random) throws IOException {
        switch (this) {
            case BIT_FLIP -> change(file, offset, 1, bytes -> bytes[0] ^= (byte) (1 << random.nextInt(Byte.SIZE)));
            case ZEROED_SECTOR ->
                change(file, offset - offset % SECTOR_BYTES, SECTOR_BYTES, bytes -> Arrays.fill(bytes, (byte) 0));
            case GARBAGE ->
                change(file, offset, random.nextInt(2, 4 * SECTOR_BYTES), bytes -> {
                    for (int i = 0; i < bytes.length; i++) {
                        bytes[i] ^= (byte) random.nextInt(1, 256);
                    }
                });
            case TRUNCATION -> {
                try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                    channel.truncate(offset);
                }
            }
            case DELETION -> Files.delete(file);
        }
    }

    /** Replaces up to {@code length} bytes without extending the file. */
    private static void change(Path file, long offset, int length, Consumer<byte[]> edit) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) Math.max(1, Math.min(length, channel.size() - offset)));
            channel.read(bytes, offset);
            edit.accept(bytes.array());
            channel.write(bytes.clear(), offset);
        }
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
