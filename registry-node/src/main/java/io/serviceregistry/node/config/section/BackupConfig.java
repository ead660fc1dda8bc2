package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.SettingsSection;
import io.serviceregistry.node.config.value.TypedConfigReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Settings of scheduled backups.
 *
 * @param dir the directory, or empty if backups are disabled
 * @param isDefaultDir true if the operator has not chosen the directory, and so has not set space aside for it
 */
public record BackupConfig(Optional<Path> dir, boolean isDefaultDir, Duration interval, int keep) {
    static final String DIR = "backup.dir";
    static final String INTERVAL = "backup.interval";
    static final String KEEP = "backup.keep";
    private static final String DEFAULT_NAME = "backups";

    public static BackupConfig read(TypedConfigReader values, Path dataDir) {
        SettingsSection section = values.section("backup", "Scheduled backups", """
                See [Backup and disaster recovery](../operations/backup.md).""");
        String text = section.text(DIR, "", """
                A directory outside `data-dir`, preferably on another disk. Several nodes may share it. If empty, the node uses
                `backups` beside `data-dir`, and limits it to a tenth of the file system. If `data-dir` is a mount point, or its parent is not
                writable, the node uses `backups` inside `data-dir`.""");
        Optional<Path> named = values.findDirectory(DIR);
        if (named.isPresent() && absolute(named.get()).startsWith(absolute(dataDir))) {
            throw new ConfigException(DIR, text, "a directory outside node.data-dir, so that it outlives the data");
        }
        if (text.matches("(?i)on|off|true|false|yes|no|none|(en|dis)abled?")) {
            throw new ConfigException(DIR, text, "a directory; to disable backups, set " + KEEP + " to 0");
        }
        Duration interval = section.duration(INTERVAL, "1h", "1s..30d", "The time between two backups.");
        int keep = section.number(
                KEEP,
                24,
                "0..1_000",
                "The number of its own backups that this node normally retains. With 0, it takes none.");
        Optional<Path> dir = keep == 0 ? Optional.empty() : named.or(() -> Optional.of(defaultDir(absolute(dataDir))));
        return new BackupConfig(dir, named.isEmpty(), interval, keep);
    }

    /** Returns a directory beside the data, or inside it if the data directory is a mount point or the only writable place. */
    private static Path defaultDir(Path dataDir) {
        Path beside = dataDir.resolveSibling(DEFAULT_NAME);
        boolean usable = !beside.equals(dataDir) && (Files.notExists(dataDir) || isWritableOnSameVolume(dataDir));
        return usable ? beside : dataDir.resolve(DEFAULT_NAME);
    }

    private static boolean isWritableOnSameVolume(Path dataDir) {
        Path parent = dataDir.getParent();
        try {
            return parent != null
                    && Files.isWritable(parent)
                    && Files.getFileStore(parent).equals(Files.getFileStore(dataDir));
        } catch (IOException e) {
            return false;
        }
    }

    private static Path absolute(Path path) {
        return path.toAbsolutePath().normalize();
    }
}
