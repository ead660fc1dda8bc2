package io.serviceregistry.bench.robustness.scenario;

import io.serviceregistry.bench.cluster.Violation;
import io.serviceregistry.client.BackupDamagedException;
import io.serviceregistry.client.RegistryClient;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Checks that backup verification detects single-bit corruption at any position, by flipping bits in a copy one at a time. */
final class BackupCorruptionCheck {
    private static final int RANDOM_FLIPS = 200;

    /** The number of bytes at each end of the file that get one bit flip each, because they determine how the rest is parsed. */
    private static final int EDGE_BYTES = 48;

    private final Path copy;
    private final Random random;
    private final List<Violation> violations = new ArrayList<>();
    private int flips;

    private BackupCorruptionCheck(Path copy, Random random) {
        this.copy = copy;
        this.random = random;
    }

    /** Runs the check on a temporary copy of a backup file. */
    static BackupCorruptionCheck of(Path backup, Random random) {
        try {
            Path copy = backup.resolveSibling(backup.getFileName() + ".flipped");
            Files.copy(backup, copy);
            BackupCorruptionCheck damage = new BackupCorruptionCheck(copy, random);
            damage.flipEverywhere();
            Files.delete(copy);
            return damage;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void flipEverywhere() throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(copy.toFile(), "rw")) {
            long size = file.length();
            for (int i = 0; i < EDGE_BYTES; i++) {
                flip(file, i);
                flip(file, size - 1 - i);
            }
            for (int i = 0; i < RANDOM_FLIPS; i++) {
                flip(file, random.nextLong(size));
            }
        }
    }

    private void flip(RandomAccessFile file, long position) throws IOException {
        int bit = 1 << random.nextInt(Byte.SIZE);
        change(file, position, bit);
        flips++;
        try {
            RegistryClient.verifyBackup(copy);
            violations.add(new Violation(
                    "BackupIsWhole", "a backup passed verification with bit " + bit + " flipped in byte " + position));
        } catch (BackupDamagedException e) {
            change(file, position, bit); // detected, so restore the bit
        }
    }

    private static void change(RandomAccessFile file, long position, int bit) throws IOException {
        file.seek(position);
        int before = file.read();
        file.seek(position);
        file.write(before ^ bit);
    }

    int flips() {
        return flips;
    }

    List<Violation> violations() {
        return List.copyOf(violations);
    }
}
