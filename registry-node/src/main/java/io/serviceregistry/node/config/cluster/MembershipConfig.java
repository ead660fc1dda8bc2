package io.serviceregistry.node.config.cluster;

/**
 * Settings of membership changes. With {@code autoReplace}, a member that restarts with an empty data directory is replaced automatically.
 */
public record MembershipConfig(boolean autoReplace) {
    public static final String AUTO_REPLACE = "membership.auto-replace";
}
