package io.serviceregistry.client;

import java.util.List;

/**
 * The authenticated identity of a caller, and its permissions.
 *
 * @param header the responding node and the revision of the response
 * @param names the caller's principal names as used in grants, or {@code operator:NAME}; empty for an anonymous caller
 * @param rules the rules of all the caller's grants. The caller may do more while access control is not enforced
 * @param mode whether the responding node enforces access control
 */
public record Identity(AnswerHeader header, List<String> names, List<Rule> rules, AccessMode mode) {
    private static final RecordAttachments<String> USERS = new RecordAttachments<>();

    public Identity {
        names = List.copyOf(names);
        rules = List.copyOf(rules);
    }

    /** Returns the verified user of the caller's JWT, such as {@code jwt:alice}, or an empty string. {@code equals} ignores it. */
    public String user() {
        return USERS.getOrDefault(this, "");
    }

    /** Returns a copy with the given {@link #user}. */
    public Identity withUser(String name) {
        return USERS.with(new Identity(header, names, rules, mode), name, "");
    }
}
