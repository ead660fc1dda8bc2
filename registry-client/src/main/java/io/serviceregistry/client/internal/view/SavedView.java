package io.serviceregistry.client.internal.view;

import io.serviceregistry.client.Instance;
import io.serviceregistry.client.internal.call.ClusterIdentity;
import java.time.Instant;
import java.util.List;

/**
 * What is kept of a view from one process to the next.
 *
 * @param cluster the cluster that named the instances
 * @param revision the revision at which it did
 * @param instances the instances, in the order of their ids
 * @param savedAt when, by this machine's wall clock
 */
record SavedView(ClusterIdentity cluster, long revision, List<Instance> instances, Instant savedAt) {}
