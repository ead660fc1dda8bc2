package io.serviceregistry.node.core.view;

import java.util.SortedSet;

/**
 * The values of a {@link InstanceSelector} term, packed into one string. Each watch retains its selector, and a set of short strings would need
 * forty times the memory of their text.
 *
 * @param packed the sorted values, each prefixed with one character that encodes its length
 */
public record SelectorValues(String packed) {
    static SelectorValues of(SortedSet<String> values) {
        StringBuilder packed = new StringBuilder();
        values.forEach(value -> packed.append((char) value.length()).append(value));
        return new SelectorValues(packed.toString());
    }

    boolean contains(String value) {
        for (int at = 0; at < packed.length(); at += 1 + packed.charAt(at)) {
            if (packed.charAt(at) == value.length() && packed.startsWith(value, at + 1)) {
                return true;
            }
        }
        return false;
    }
}
