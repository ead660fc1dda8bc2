package io.serviceregistry.bench.fault;

import io.serviceregistry.bench.check.Violation;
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
final class BackupDamage {
    private static final int ANYWHERE = 200;

    /** The number of bytes at each end of the file that get one bit flip each, because they determine how the rest is parsed. */
    private static final int AT_EACH_END = 48;

    private final Path copy;
    private final Random random;
    private final List<Violation> violations = new ArrayList<>();
    private int flips;

    private BackupDamage(Path copy, Random random) {
        this.copy = copy;
        this.random = random;
    }

    /** Runs the check on a temporary copy of a backup file. */
    static BackupDamage of(Path backup, Random random) {
        try {
            Path copy = backup.resolveSibling(backup.getFileName() + ".flipped");
            Files.copy(backup, copy);
            BackupDamage damage = new BackupDamage(copy, random);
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
            for (int i = 0; i < AT_EACH_END; i++) {
                flip(file, i);
                flip(file, size - 1 - i);
            }
            for (int i = 0; i < ANYWHERE; i++) {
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
