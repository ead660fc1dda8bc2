package io.serviceregistry.node.datadir;

import io.serviceregistry.node.membership.MembershipRecord;
import io.serviceregistry.node.membership.MembershipStore;
import io.serviceregistry.node.membership.NodeMembershipPhase;
import io.serviceregistry.node.storage.file.RedundantFile;
import io.serviceregistry.node.storage.file.StorageRepairRecorder;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;

/** Stores this node's membership state in {@code membership.properties} in the data directory. */
public final class MembershipFile implements MembershipStore {
    private static final String RESTORED = "restored";
    private static final String REPLACING = "replacing";
    private static final String JOIN_INDEX = "join-index";
    private static final String FOUNDER = "founder.";
    private static final String NAME = "membership.properties";
    private static final int INCARNATION_BYTES = 16;

    private final RedundantFile file;
    private volatile MembershipRecord current;

    private MembershipFile(RedundantFile file, MembershipRecord current) {
        this.file = file;
        this.current = current;
    }

    /** Reads the membership file, or creates it for a new node or for one whose log was written by an earlier release. */
    public static MembershipFile open(Path directory, boolean hasLog, StorageRepairRecorder repairs)
            throws IOException {
        RedundantFile file = in(directory);
        Optional<Properties> found = file.recover(repairs);
        if (found.isPresent()) {
            return new MembershipFile(file, parse(found.get()));
        }
        MembershipRecord fresh = MembershipRecord.fresh(newIncarnation());
        MembershipFile created = new MembershipFile(file, fresh);
        created.write(hasLog ? fresh.asBootstrapNode(new TreeMap<>()) : fresh);
        return created;
    }

    /** Writes the membership file of a directory that was restored from a backup, with the fingerprint of the restored state. */
    static void writeRestored(Path directory, String fingerprint) throws IOException {
        MembershipRecord restored = MembershipRecord.restored(newIncarnation(), fingerprint);
        new MembershipFile(in(directory), restored).write(restored);
    }

    static RedundantFile in(Path directory) {
        return new RedundantFile(directory.resolve(NAME), "The node's part in its cluster. Do not edit.");
    }

    private static String newIncarnation() {
        byte[] random = new byte[INCARNATION_BYTES];
        new SecureRandom().nextBytes(random);
        return HexFormat.of().formatHex(random);
    }

    @Override
    public MembershipRecord current() {
        return current;
    }

    @Override
    public void write(MembershipRecord record) throws IOException {
        Properties properties = new Properties();
        properties.setProperty("incarnation", record.incarnation());
        properties.setProperty("phase", record.phase().name().toLowerCase(Locale.ROOT));
        if (record.isRestored()) {
            properties.setProperty(RESTORED, record.restored());
        }
        if (record.joinIndex() > 0) {
            properties.setProperty(JOIN_INDEX, Long.toString(record.joinIndex()));
        }
        if (record.replacing()) {
            properties.setProperty(REPLACING, "true");
        }
        record.bootstrapNodes().forEach((id, incarnation) -> properties.setProperty(FOUNDER + id, incarnation));
        file.write(properties);
        current = record;
    }

    private static MembershipRecord parse(Properties found) throws IOException {
        TreeMap<String, String> founders = new TreeMap<>();
        for (String key : found.stringPropertyNames()) {
            if (key.startsWith(FOUNDER)) {
                founders.put(key.substring(FOUNDER.length()), found.getProperty(key));
            }
        }
        String phase = found.getProperty("phase", "");
        try {
            return new MembershipRecord(
                    found.getProperty("incarnation", ""),
                    NodeMembershipPhase.valueOf(phase.toUpperCase(Locale.ROOT)),
                    founders,
                    found.getProperty(RESTORED, MembershipRecord.NOT_RESTORED),
                    found.containsKey(REPLACING),
                    Long.parseLong(found.getProperty(JOIN_INDEX, "0")));
        } catch (IllegalArgumentException e) {
            throw new IOException(NAME + ": phase: " + phase + " (expected: new, founder, joined or removed)", e);
        }
    }
}
