package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.RangeCheck;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Settings of scheduled backups.
 *
 * @param dir the backup directory, or empty if scheduled backups are disabled
 * @param keep the number of this node's backups to retain
 */
public record BackupConfig(Optional<Path> dir, Duration interval, int keep) {
    static final String DIR = "backup.dir";
    static final String INTERVAL = "backup.interval";
    static final String KEEP = "backup.keep";

    public BackupConfig {
        RangeCheck.check(INTERVAL, interval, "1s", "30d");
        RangeCheck.check(KEEP, keep, 1, 1_000);
    }

    public static BackupConfig read(TypedConfigReader values, Path dataDir) {
        Optional<Path> dir = values.findDirectory(DIR);
        if (dir.isPresent() && absolute(dir.get()).startsWith(absolute(dataDir))) {
            throw new ConfigException(
                    DIR, values.text(DIR), "a directory outside node.data-dir, so that it outlives the data");
        }
        if (values.text(DIR).matches("(?i)on|off|true|false|yes|no|none|(en|dis)abled?")) {
            throw new ConfigException(DIR, values.text(DIR), "a directory, or \"\" to disable scheduled backups");
        }
        if (dir.isEmpty() && !(isDefault(values, INTERVAL) && isDefault(values, KEEP))) {
            values.warn(INTERVAL + " or " + KEEP + " is set, but " + DIR + " is not: no backups are scheduled");
        }
        return new BackupConfig(dir, values.duration(INTERVAL), values.number(KEEP));
    }

    private static boolean isDefault(TypedConfigReader values, String key) {
        return values.text(key).equals(ConfigKeys.DEFAULTS.get(key));
    }

    private static Path absolute(Path path) {
        return path.toAbsolutePath().normalize();
    }
}
