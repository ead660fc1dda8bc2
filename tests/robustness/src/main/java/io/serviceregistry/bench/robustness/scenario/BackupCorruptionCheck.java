package io.serviceregistry.bench.robustness.scenario;

import io.serviceregistry.bench.robustness.checker.RobustnessReport;
import io.serviceregistry.client.internal.backup.BackupDamagedException;
import io.serviceregistry.client.internal.backup.BackupFileVerifier;
import io.serviceregistry.testkit.Unchecked;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;

/**
 * Checks that backup verification detects single-bit corruption at any position, by flipping bits in a copy one at
 * a time.
 */
final class BackupCorruptionCheck {
    private static final int RANDOM_FLIPS = 200;

    /**
     * The number of bytes at each end of the file that get one bit flip each, because they determine how the rest is
     * parsed.
     */
    private static final int EDGE_BYTES = 48;

    private BackupCorruptionCheck() {}

    /** Runs the check on a temporary copy of a backup file, and adds the result to a report. */
    static void run(Path backup, RandomGenerator random, RobustnessReport report) {
        Path copy = backup.resolveSibling(backup.getFileName() + ".flipped");
        long size = Unchecked.get(() -> Files.size(Files.copy(backup, copy)));
        LongStream edges = LongStream.range(0, EDGE_BYTES).flatMap(i -> LongStream.of(i, size - 1 - i));
        long[] positions =
                LongStream.concat(edges, random.longs(RANDOM_FLIPS, 0, size)).toArray();
        int undetected = 0;
        for (long position : positions) {
            int bit = 1 << random.nextInt(Byte.SIZE);
            Unchecked.run(() -> flip(copy, position, bit));
            if (Unchecked.get(() -> passesVerification(copy))) {
                undetected++;
                report.violated(
                        "BackupIsWhole",
                        "a backup passed verification with bit " + bit + " flipped in byte " + position);
            }
            Unchecked.run(() -> flip(copy, position, bit));
        }
        Unchecked.run(() -> Files.delete(copy));
        report.count("  bits flipped, not detected", positions.length + ", " + undetected);
    }

    private static boolean passesVerification(Path backup) throws IOException {
        try {
            BackupFileVerifier.verify(backup);
            return true;
        } catch (BackupDamagedException e) {
            return false;
        }
    }

    private static void flip(Path path, long position, int bit) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.seek(position);
            int before = file.read();
            file.seek(position);
            file.write(before ^ bit);
        }
    }
}
