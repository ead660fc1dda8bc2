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
        boolean allowBootstrap = section.flag(ALLOW_BOOTSTRAP, false, """
                For disposable clusters: whenever all members have empty data directories and this setting, they create a new cluster
                without [`registryctl cluster bootstrap`](../operations/members.md#bootstrap-a-cluster).""");
        return new MembershipConfig(autoReplace, allowBootstrap);
    }
}
