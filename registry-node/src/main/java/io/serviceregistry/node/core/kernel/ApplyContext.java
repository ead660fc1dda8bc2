package io.serviceregistry.node.core.kernel;

import io.serviceregistry.node.core.common.ClusterSettings;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.RevisionAndTime;

/** The replicated values that all domains read: log position, registry time, revision, settings and feature level. The kernel advances them. */
public final class ApplyContext {
    long term;
    long logIndex;
    long revision;
    long timeMillis;
    long wallMillis;
    long requestCutoffMillis;
    String author = "";
    String address = "";
    String clientId = "";
    private ClusterSettings settings;
    private int featureLevel;
    private long maxDataBytes;

    public ApplyContext(
            long term,
            long logIndex,
            long revision,
            long timeMillis,
            long requestCutoffMillis,
            ClusterSettings settings,
            int featureLevel) {
        this.term = term;
        this.logIndex = logIndex;
        this.revision = revision;
        this.timeMillis = timeMillis;
        this.requestCutoffMillis = requestCutoffMillis;
        this.settings = settings;
        this.featureLevel = featureLevel;
    }

    public long term() {
        return term;
    }

    public long logIndex() {
        return logIndex;
    }

    public long revision() {
        return revision;
    }

    /** Returns the registry time. */
    public long timeMillis() {
        return timeMillis;
    }

    /** Returns the current entry's wall-clock time, which may only be recorded for display. */
    public long wallMillis() {
        return wallMillis;
    }

    /** Returns the registry time up to which the outcomes of requests may have been discarded. */
    public long requestCutoffMillis() {
        return requestCutoffMillis;
    }

    public ClusterSettings settings() {
        return settings;
    }

    public int featureLevel() {
        return featureLevel;
    }

    /** Returns who sent the current command, or an empty string if its caller is anonymous or the feature level records none. */
    public String author() {
        return featureLevel >= FeatureLevel.RECORDED_USERS ? author : "";
    }

    /** Returns the address of the current command's caller, or an empty string if it has none. */
    public String address() {
        return address;
    }

    /** Returns the client id in the current command's request id, or an empty string if it has none. */
    public String clientId() {
        return clientId;
    }

    /** Returns the revision and time of the changes that the current command makes. */
    public RevisionAndTime stamp() {
        return new RevisionAndTime(revision + 1, timeMillis);
    }

    /** Returns the limit on the size of all data, or 0 if there is none. */
    public long maxDataBytes() {
        return maxDataBytes;
    }

    public void limitData(long maxBytes) {
        maxDataBytes = maxBytes;
    }

    public void adopt(ClusterSettings newSettings) {
        settings = newSettings;
    }

    /** Raises the feature level. A lower level is ignored. */
    public void raiseFeatureLevel(int level) {
        featureLevel = Math.max(featureLevel, level);
    }

    /** Skips to a revision without a change event. A lower revision is ignored. */
    public void raiseRevision(long atLeast) {
        revision = Math.max(revision, atLeast);
    }
}
