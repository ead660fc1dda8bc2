package io.serviceregistry.node.core.model;

/**
 * How much of the log's language a cluster uses. The level is part of the replicated state and only ever rises, by a command that
 * the leader logs once all voters understand it: so all nodes change their ways at the same entry, whatever they run.
 */
public final class FeatureLevel {
    /** Where every cluster begins: what logs meant before there were levels. */
    public static final int FIRST = 1;

    /** Since this level overrides may be on services and zones. */
    public static final int WIDE_OVERRIDES = 2;

    /** Since this level a service is held only where a whole place has fallen silent, and until enough of it lives again. */
    public static final int SILENT_PLACES = 3;

    /** Since this level commands name their caller, grants judge them, and a history keeps who changed what. */
    public static final int RIGHTS = 4;

    /** Since this level checks are dated, may have probes and may remove their instance; and an instance may have an origin. */
    public static final int PROBES = 5;

    /** Since this level apply checks the expected revision of a registration. Lower levels log it, but ignore it. */
    public static final int CONDITIONAL_REGISTRATION = 6;

    /** Since this level a cluster has a founding id, and counts its lease ids from it. */
    public static final int FOUNDING_ID = 6;

    /** The highest level that this version understands. A level is never given another meaning. */
    public static final int NEWEST = CONDITIONAL_REGISTRATION;

    private FeatureLevel() {}
}
