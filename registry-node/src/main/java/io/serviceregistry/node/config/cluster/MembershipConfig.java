package io.serviceregistry.node.config.cluster;

/**
 * Settings of membership changes. With {@code autoReplace}, a member that restarts with an empty data directory is replaced automatically.
 * Without {@code allowBootstrap}, such a node never creates a new cluster.
 */
public record MembershipConfig(boolean autoReplace, boolean allowBootstrap) {
    public static final String AUTO_REPLACE = "membership.auto-replace";
    public static final String ALLOW_BOOTSTRAP = "membership.allow-bootstrap";
}
