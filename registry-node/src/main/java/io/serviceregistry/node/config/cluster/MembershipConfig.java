package io.serviceregistry.node.config.cluster;

import io.serviceregistry.node.config.value.SettingsSection;
import io.serviceregistry.node.config.value.TypedConfigReader;

/** Settings for a node that starts with an empty data directory. */
public record MembershipConfig(boolean autoReplace, boolean allowBootstrap) {
    public static final String AUTO_REPLACE = "membership.auto-replace";
    public static final String ALLOW_BOOTSTRAP = "membership.allow-bootstrap";

    public static MembershipConfig read(TypedConfigReader values) {
        SettingsSection section = values.section("membership", "Membership", "");
        boolean autoReplace = section.flag(AUTO_REPLACE, false, """
                If a member restarts with an empty data directory, the cluster automatically removes that member and adds it again.
                This requires that a majority of the members responds. The setting must be true on that member and on the leader.
                See [Replace a lost disk](../operations/members.md#replace-a-lost-disk).""");
        boolean allowBootstrap = section.flag(ALLOW_BOOTSTRAP, true, """
                Nodes with empty data directories may [create a new cluster](../operations/members.md#bootstrap-a-cluster). Set
                it to false after the first start.""");
        return new MembershipConfig(autoReplace, allowBootstrap);
    }
}
