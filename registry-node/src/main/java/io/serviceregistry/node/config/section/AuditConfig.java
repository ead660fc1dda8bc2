package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.RangeCheck;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Settings of the audit log, which records each change and its caller.
 *
 * @param file the audit log file. It is separate from the node's log because callers control its volume, and a full pipe would block every
 *     thread that logs
 * @param always false if the log is written only while access control is enforced
 * @param maxBytes the size at which the file is rotated to {@code FILE.1}
 */
public record AuditConfig(Path file, boolean always, long maxBytes) {
    public static final String FILE = "audit.file";

    public AuditConfig {
        RangeCheck.checkSize("audit.max-size", maxBytes, "16KB", "1024GB");
    }

    public static AuditConfig read(TypedConfigReader values, Path dataDir) {
        String text = values.text(FILE);
        boolean off = text.matches("(?i)off|false|no|none|disabled?");
        if (off) {
            values.warn(FILE + ": " + text
                    + " is read as unset: the audit log is written only while access control is enforced, to"
                    + " audit.log in the data directory (for a file of that name, write ./" + text + ')');
        } else if (text.matches("(?i)on|true|yes|enabled?")) {
            values.warn(
                    FILE + ": " + text + " is read as the name of a file (expected: a path, such as ./" + text + ')');
        }
        Optional<Path> named = off ? Optional.empty() : values.findFile(FILE);
        return new AuditConfig(
                named.orElse(dataDir.resolve("audit.log")), named.isPresent(), values.size("audit.max-size"));
    }
}
