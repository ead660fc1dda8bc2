package io.serviceregistry.node.config.cluster;

/**
 * Settings of cluster membership changes.
 *
 * @param autoReplace whether a member that restarts with an empty data directory is replaced without operator action
 */
public record MembershipConfig(boolean autoReplace) {
    public static final String AUTO_REPLACE = "membership.auto-replace";
}
