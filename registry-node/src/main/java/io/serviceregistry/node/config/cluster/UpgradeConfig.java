package io.serviceregistry.node.config.cluster;

import io.serviceregistry.node.config.value.SettingsSection;
import io.serviceregistry.node.config.value.TypedConfigReader;

/** Settings of upgrades. Without {@code autoFinalize}, the node holds its cluster's feature level until an operator raises it. */
public record UpgradeConfig(boolean autoFinalize) {
    public static final String AUTO_FINALIZE = "upgrade.auto-finalize";

    public static UpgradeConfig read(TypedConfigReader values) {
        SettingsSection section = values.section("upgrade", "Upgrade", "");
        return new UpgradeConfig(section.flag(AUTO_FINALIZE, true, """
                        The feature level rises as soon as all members run a newer version. If this is false on any member, you can
                        [roll back](../operations/upgrade.md) until you run `registryctl upgrade finalize`."""));
    }
}
