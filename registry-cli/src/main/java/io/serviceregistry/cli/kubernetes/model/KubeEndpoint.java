package io.serviceregistry.cli.kubernetes.model;

/**
 * An endpoint of an EndpointSlice, with the defaults of its conditions applied. Absent texts are empty.
 *
 * @param podUid distinguishes a pod from its replacement with the same name
 */
public record KubeEndpoint(
        String address, String podUid, boolean ready, boolean serving, boolean terminating, String zone, String node) {}
