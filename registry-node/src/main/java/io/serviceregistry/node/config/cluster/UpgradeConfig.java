package io.serviceregistry.node.config.cluster;

/** Settings of upgrades. Without {@code autoFinalize}, the node holds its cluster's feature level until an operator raises it. */
public record UpgradeConfig(boolean autoFinalize) {
    public static final String AUTO_FINALIZE = "upgrade.auto-finalize";
}
