package io.serviceregistry.cli.apply;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.zip.CRC32;

/**
 * The name under which {@code apply} owns resources.
 *
 * <p>Ownership is a mark in the resource itself, so it is written atomically with the resource, needs no further permission, and is part
 * of backups. A mark contains a checksum of the resource's identity, so a copy under another name has no owner. Marks are a storage format:
 * later releases must recognize them.
 */
public record ApplySet(String name) {

    public static final int MAX_NAME = 64;

    public ApplySet {
        if (!name.matches("[A-Za-z0-9._-]{1," + MAX_NAME + "}")) {
            throw new IllegalArgumentException(
                    "set: '" + name + "' (expected: 1 to " + MAX_NAME + " of A-Z a-z 0-9 . _ -)");
        }
    }

    /** Returns the 32-bit checksum of a resource's identity. */
    static long checksum(ResourceId id) {
        return checksum(id.namespace() + '/' + id.name());
    }

    static long checksum(String text) {
        CRC32 checksum = new CRC32();
        checksum.update(text.getBytes(UTF_8));
        return checksum.getValue();
    }
}
