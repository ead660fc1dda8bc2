package io.serviceregistry.cli.kubernetes;

import io.serviceregistry.cli.kubernetes.model.KubeName;
import io.serviceregistry.cli.kubernetes.model.KubeService;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The uids by which the bridge recognizes a Kubernetes cluster. A uid that the bridge may not read is empty. They are stored in the
 * metadata of the bridge's own instance, so later releases must still recognize the keys.
 *
 * @param systemUid the uid of the namespace {@code kube-system}
 * @param apiServiceUid the uid of the Service {@code default/kubernetes}, which every bridge with a ClusterRole may list
 * @param serviceUids the uids of the watched Services, for a bridge that has only Roles
 */
record KubeClusterIdentity(String systemUid, String apiServiceUid, List<String> serviceUids) {
    private static final String SYSTEM_KEY = "kubernetes.cluster-uid";
    private static final String API_SERVICE_KEY = "kubernetes.api-service-uid";
    private static final String SERVICES_KEY = "kubernetes.service-uids";
    private static final KubeName API_SERVICE = new KubeName("default", "kubernetes");

    /** One surviving Service is enough, and the size of metadata is limited. */
    private static final int MAX_STORED_SERVICES = 8;

    enum Match {
        SAME,
        DIFFERENT,
        UNDECIDED
    }

    static KubeClusterIdentity of(String systemUid, List<KubeService> services) {
        return new KubeClusterIdentity(
                systemUid,
                services.stream()
                        .filter(each -> each.name().equals(API_SERVICE))
                        .map(KubeService::uid)
                        .findAny()
                        .orElse(""),
                services.stream()
                        .map(KubeService::uid)
                        .filter(uid -> !uid.isEmpty())
                        .sorted()
                        .toList());
    }

    static KubeClusterIdentity fromMetadata(Map<String, String> metadata) {
        String services = metadata.getOrDefault(SERVICES_KEY, "");
        return new KubeClusterIdentity(
                metadata.getOrDefault(SYSTEM_KEY, ""),
                metadata.getOrDefault(API_SERVICE_KEY, ""),
                services.isEmpty() ? List.of() : List.of(services.split(",", -1)));
    }

    Map<String, String> toMetadata() {
        String services = serviceUids.stream().limit(MAX_STORED_SERVICES).collect(Collectors.joining(","));
        Map<String, String> metadata =
                new TreeMap<>(Map.of(SYSTEM_KEY, systemUid, API_SERVICE_KEY, apiServiceUid, SERVICES_KEY, services));
        metadata.values().removeIf(String::isEmpty);
        return metadata;
    }

    /** Returns the id of the cluster in messages and in {@code --take-over}. */
    String id() {
        return Stream.concat(Stream.of(systemUid, apiServiceUid), serviceUids.stream())
                .filter(uid -> !uid.isEmpty())
                .findFirst()
                .orElse("unknown");
    }

    Match match(KubeClusterIdentity other) {
        if (!systemUid.isEmpty() && !other.systemUid.isEmpty()) {
            return systemUid.equals(other.systemUid) ? Match.SAME : Match.DIFFERENT;
        }
        if (!Collections.disjoint(serviceUids, other.serviceUids)) {
            return Match.SAME;
        }
        if (!apiServiceUid.isEmpty() && !other.apiServiceUid.isEmpty()) {
            return apiServiceUid.equals(other.apiServiceUid) ? Match.SAME : Match.DIFFERENT;
        }
        return Match.UNDECIDED;
    }
}
