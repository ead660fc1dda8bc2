package io.serviceregistry.cli.apply;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.serviceregistry.client.internal.admin.Rules;
import io.serviceregistry.client.kv.StoredKey;
import io.serviceregistry.proto.v1.Rule;
import io.serviceregistry.proto.v1.Verb;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A key. Its ownership mark is in the flags, so a key with flags of its own has no owner, and an ordinary write removes the mark. */
public record KeyResource(String namespace, StoredKey entry) implements ManagedResource {

    /** The highest possible {@code kv.max-value-size}. */
    public static final int MAX_VALUE_BYTES = 512 << 10;

    public static final int MAX_KEY_BYTES = 1_024;

    /** A mark is a 1, 20 bits of the key's checksum and the set's checksum. These 53 bits are exact in every JSON parser. */
    private static final long MARK_BIT = 1L << 20;

    public static boolean isValidKey(String key) {
        return !key.isEmpty()
                && key.getBytes(UTF_8).length <= MAX_KEY_BYTES
                && key.codePoints()
                        .noneMatch(point -> Character.isISOControl(point)
                                || point == Character.MAX_VALUE
                                || Character.getType(point) == Character.SURROGATE);
    }

    /** Returns a value as text, or empty if it is not UTF-8 or has unprintable characters other than tabs and line breaks. */
    public static Optional<String> findText(ByteBuffer value) {
        String text = UTF_8.decode(value.duplicate()).toString();
        return text.chars()
                        .anyMatch(
                                unit -> unit >= 0xFFFD || (Character.isISOControl(unit) && "\t\r\n".indexOf(unit) < 0))
                ? Optional.empty()
                : Optional.of(text);
    }

    /** Returns this key with the mark of a set, unless it has flags of its own. */
    public KeyResource markedBy(ApplySet set) {
        return ownFlags() != 0
                ? this
                : new KeyResource(namespace, new StoredKey(entry.key(), entry.value(), mark(set), 0, 0, 0));
    }

    /** Returns the flags, or 0 if they are an ownership mark. */
    public long ownFlags() {
        return isOwned() ? 0 : entry.flags();
    }

    @Override
    public ResourceId id() {
        return new ResourceId(ResourceKind.KEY, namespace, entry.key());
    }

    @Override
    public Map<String, Object> fields() {
        ByteBuffer value = ByteBuffer.wrap(entry.value());
        return ownFlags() == 0
                ? Map.of("value", value)
                : Map.of("value", value, "flags", Long.toUnsignedString(ownFlags()));
    }

    @Override
    public Rule requiredPermissions() {
        return Rules.of(Set.of(Verb.VERB_KV_READ, Verb.VERB_KV_WRITE), namespace, entry.key());
    }

    @Override
    public boolean isOwned() {
        return entry.flags() >>> Integer.SIZE == markPrefix();
    }

    @Override
    public String ownerMark() {
        return Long.toString(entry.flags());
    }

    @Override
    public boolean isOwnedBy(ApplySet set) {
        return entry.flags() == mark(set);
    }

    @Override
    public Optional<String> findExclusion() {
        return entry.sessionId() == 0 ? Optional.empty() : Optional.of("it belongs to a session");
    }

    private long mark(ApplySet set) {
        return (markPrefix() << Integer.SIZE) | ApplySet.checksum(set.name());
    }

    private long markPrefix() {
        return MARK_BIT | (ApplySet.checksum(id()) % MARK_BIT);
    }
}
