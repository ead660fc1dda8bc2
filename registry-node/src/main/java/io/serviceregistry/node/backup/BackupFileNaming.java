package io.serviceregistry.node.backup;

import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The file names of one node's backups of one cluster: {@code CLUSTER+NODE+BOOTSTRAP+TIME+INDEX+INSTANCES.backup}. No id contains a plus
 * sign, so the names of two series never overlap.
 *
 * <p>{@code BOOTSTRAP} is a hash of the data directory ids of the nodes that bootstrapped the cluster. A cluster that lost its data and
 * restarted under the same id therefore starts a new series, at any feature level, whereas a replaced member continues its own.
 */
public final class BackupFileNaming {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final Pattern SUFFIX = Pattern.compile("(\\d{8}T\\d{6}Z)\\+(\\d{1,18})\\+(\\d{1,9})\\.backup");
    private static final int BOOTSTRAP_ID_DIGITS = 8;

    private final String prefix;

    /** The metadata of a backup that is encoded in its file name. */
    record Entry(String fileName, Instant takenAt, long logIndex, int instances) {}

    /** Creates the backup series of a node, given the data directory id (incarnation) of each node that bootstrapped the cluster. */
    public BackupFileNaming(String clusterId, String nodeId, SortedMap<String, String> bootstrapNodes) {
        UUID bootstrapId = UUID.nameUUIDFromBytes(bootstrapNodes.toString().getBytes(StandardCharsets.UTF_8));
        this.prefix = clusterId + '+' + nodeId + '+' + bootstrapId.toString().substring(0, BOOTSTRAP_ID_DIGITS) + '+';
    }

    String fileName(Instant takenAt, long logIndex, int instances) {
        return prefix + TIME.format(takenAt) + '+' + logIndex + '+' + instances + ".backup";
    }

    /** Returns the name of the backup from before the last finalized upgrade. It is not part of the series, so retention ignores it. */
    String beforeUpgradeName() {
        return prefix + "before-upgrade.backup";
    }

    /** Returns the temporary file name that a backup has until it is verified. */
    String temporaryName() {
        return '.' + prefix + "partial";
    }

    /** Parses a backup file name, or returns empty if the file is not part of this series. */
    Optional<Entry> parse(String fileName) {
        if (!fileName.startsWith(prefix)) {
            return Optional.empty();
        }
        Matcher fields = SUFFIX.matcher(fileName.substring(prefix.length()));
        if (!fields.matches()) {
            return Optional.empty();
        }
        try {
            return Optional.of(new Entry(
                    fileName,
                    TIME.parse(fields.group(1), Instant::from),
                    Long.parseLong(fields.group(2)),
                    Integer.parseInt(fields.group(3))));
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }
}
