package io.serviceregistry.client.internal.view;

import io.serviceregistry.client.Instance;
import io.serviceregistry.client.internal.call.ClusterIdentity;
import java.time.Instant;
import java.util.List;

/**
 * The content of a view's cache file, which survives process restarts.
 *
 * @param cluster the cluster that reported the instances
 * @param clusterName the name under which it did so
 * @param revision the revision of the instances
 * @param instances the instances, ordered by id
 * @param savedAt the time of saving, on the local wall clock
 */
record CachedServiceViewFile(
        ClusterIdentity cluster, String clusterName, long revision, List<Instance> instances, Instant savedAt) {}
