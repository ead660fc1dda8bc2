package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.SettingsSection;
import io.serviceregistry.node.config.value.TypedConfigReader;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Settings of the audit log, which records each change and its caller.
 *
 * @param file the audit log file. It is separate from the node's log because callers control its volume, and could displace other
 *     lines
 * @param always false if the log is written only while access control is enforced
 */
public record AuditConfig(Path file, boolean always, long maxBytes) {
    public static final String FILE = "audit.file";

    public static AuditConfig read(TypedConfigReader values, Path dataDir) {
        SettingsSection section = values.section("audit", "Audit log", """
                The [audit log](../operations/security.md#audit-log) records the writes that this node receives, except for renewals
                and requests that are malformed, exceed a rate limit or arrive before the node is ready.""");
        String text = section.text(FILE, "", """
                The path of the audit log. If empty, the log is written to `audit.log` in the data directory, and records only changes
                of tokens, grants and the access mode unless access control is enforced. The value `off` has the same effect as an empty value,
                so it does not disable the log.""");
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
                named.orElse(dataDir.resolve("audit.log")),
                named.isPresent(),
                section.size("audit.max-size", "64MB", "16KB..1024GB", """
                        At this size the file is rotated to `FILE.1`, which replaces the previous `FILE.1`."""));
    }

    /** Throws if the audit log would be written to a path that has another purpose. */
    public void requireOtherThan(Path other) {
        if (other.toAbsolutePath().normalize().equals(file.toAbsolutePath().normalize())) {
            throw new ConfigException(FILE, file, "a path that the node uses for nothing else");
        }
    }
}
