package io.serviceregistry.node.protocol.simple;

import io.serviceregistry.node.core.catalog.InstanceKey;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Formats and parses the instance ids of the simple HTTP API, {@code service:instance}. Service names contain no colon, so the first colon
 * is the separator and no mapping is stored. Instances registered through other APIs have such an id too.
 */
final class QualifiedInstanceIds {
    private static final Pattern ID = Pattern.compile("([A-Za-z0-9._-]{1,255}):([!-~]{1,255})");

    private QualifiedInstanceIds() {}

    static String of(InstanceKey key) {
        return key.service().service() + ':' + key.instanceId();
    }

    /** Returns the key in an id, or empty if the id has another format, such as one issued by another registry. */
    static Optional<InstanceKey> parse(String id) {
        Matcher parts = ID.matcher(id);
        return parts.matches() ? Optional.of(InstanceKey.of("", parts.group(1), parts.group(2))) : Optional.empty();
    }
}
