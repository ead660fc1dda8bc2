package io.serviceregistry.node.config;

/**
 * How the members change.
 *
 * @param autoReplace whether a member that returns with an empty data directory is replaced without an operator
 */
public record MembershipConfig(boolean autoReplace) {
    public static final String AUTO_REPLACE = "membership.auto-replace";
}
