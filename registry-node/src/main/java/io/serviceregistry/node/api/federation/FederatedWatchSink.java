package io.serviceregistry.node.api.federation;

import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.watch.WatchSink;

/** The transport of a watch whose messages may come from a mirror, and from different clusters over time. */
public interface FederatedWatchSink extends WatchSink {
    /**
     * Names the catalog that the following messages come from. Called before the first message of each cluster, and before each message
     * that has a header, but never concurrently with {@link #send}. Not called for a plain watch of the local cluster.
     *
     * @param from the current state of that catalog, with its age. Before the end of a snapshot, the age is that of the snapshot
     * @param resumeTag the tag with which the watcher can resume
     */
    void setSource(AuthorizedReadView from, long resumeTag);
}
