package io.serviceregistry.cli.testkit;

import static org.junit.jupiter.api.Assumptions.abort;

import io.serviceregistry.testkit.SmallDisk;
import java.io.UncheckedIOException;
import java.nio.file.Path;

/** Provides disks that a test can fill. */
public final class SmallDisks {
    private SmallDisks() {}

    /** Mounts a disk of 1 MiB, or skips the test if that is not permitted. */
    public static SmallDisk mountOrSkip(Path mountPoint) {
        try {
            return SmallDisk.mount(mountPoint, 1);
        } catch (IllegalStateException | UncheckedIOException e) {
            return abort("SKIPPED, cannot mount a file system: " + e.getMessage());
        }
    }
}
