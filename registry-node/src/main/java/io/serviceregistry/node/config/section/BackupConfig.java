package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.SettingsSection;
import io.serviceregistry.node.config.value.TypedConfigReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** Settings of scheduled backups. */
public record BackupConfig(Optional<Path> dir, Duration interval, int keep) {
    static final String DIR = "backup.dir";
    static final String INTERVAL = "backup.interval";
    static final String KEEP = "backup.keep";

    public static BackupConfig read(TypedConfigReader values, Path dataDir) {
        SettingsSection section = values.section("backup", "Scheduled backups", """
                See [Backup and disaster recovery](../operations/backup.md).""");
        String text = section.text(DIR, "", """
                A directory outside `data-dir`, preferably on another disk. Several nodes may share it. If empty, no backups are scheduled.""");
        Optional<Path> dir = values.findDirectory(DIR);
        if (dir.isPresent() && absolute(dir.get()).startsWith(absolute(dataDir))) {
            throw new ConfigException(DIR, text, "a directory outside node.data-dir, so that it outlives the data");
        }
        if (text.matches("(?i)on|off|true|false|yes|no|none|(en|dis)abled?")) {
            throw new ConfigException(DIR, text, "a directory, or \"\" to disable scheduled backups");
        }
        Duration interval = section.duration(INTERVAL, "1h", "1s..30d", "The time between two backups.");
        int keep = section.number(KEEP, 24, "1..1_000", "The number of its own backups that this node retains.");
        if (dir.isEmpty() && !(values.isDefault(INTERVAL) && values.isDefault(KEEP))) {
            values.warn(INTERVAL + " or " + KEEP + " is set, but " + DIR + " is not: no backups are scheduled");
        }
        return new BackupConfig(dir, interval, keep);
    }

    private static Path absolute(Path path) {
        return path.toAbsolutePath().normalize();
    }
}
