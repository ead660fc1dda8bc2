package io.serviceregistry.node.replication;

import io.serviceregistry.node.core.common.FeatureLevel;

/**
 * The feature levels that a node accepts.
 *
 * @param highest the highest level that its version supports
 * @param holds true if only an operator may raise the level
 */
public record FeatureLevelSupport(int highest, boolean holds) {
    /** Returns the level to which a leader may raise the given one on its own. A new cluster has no version to roll back to. */
    public int automaticLimit(int current) {
        return holds && current > FeatureLevel.FIRST ? current : highest;
    }
}
