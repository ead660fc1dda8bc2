package io.serviceregistry.node.api.operation;

import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.api.incident.IncidentScope;
import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.error.ApiException;
import io.serviceregistry.proto.v1.ListChangesRequest;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.Set;
import java.util.TreeSet;

/**
 * Encodes and decodes opaque page tokens. A token contains the last name of the previous page and a checksum over the query parameters. It
 * is valid on every node of the cluster.
 *
 * <p>The checksum detects mistakes, not forgery: a forged token could only start a page at another position.
 *
 * @param list the query parameters that must not change between pages
 * @param parameterNames the names of these parameters, for error messages
 */
record PageTokenCodec(String list, String parameterNames) {
    private static final int CHECKSUM_BYTES = 8;
    private static final int MAX_LENGTH = 1_750; // the longest key and the checksum, in Base64

    /** Returns the token codec for listing the services of a namespace. */
    static PageTokenCodec ofServices(String clusterId, String namespace) {
        return new PageTokenCodec(String.join("\n", "services", clusterId, namespace), "namespace");
    }

    /** Returns the token codec for listing the consumers of a service. */
    static PageTokenCodec ofConsumers(String clusterId, ServiceKey service) {
        return new PageTokenCodec(String.join("\n", "consumers", clusterId, service.toString()), "service");
    }

    /** Returns the token codec for listing namespaces. */
    static PageTokenCodec ofUsage(String clusterId) {
        return new PageTokenCodec(String.join("\n", "usage", clusterId), "cluster");
    }

    static PageTokenCodec ofNamespaces(String clusterId) {
        return new PageTokenCodec(String.join("\n", "namespaces", clusterId), "cluster");
    }

    /** Returns the token codec for a query of recent changes. */
    static PageTokenCodec ofChanges(
            String clusterId, long foundingId, ListChangesRequest request, Set<ChangeReason> reasons) {
        String list = String.join(
                "\n",
                "changes",
                clusterIdentity(clusterId, foundingId),
                request.getNamespace(),
                request.getService(),
                request.getInstanceId(),
                new TreeSet<>(reasons).toString(),
                Long.toString(request.getSinceMillis()),
                Long.toString(request.getUntilMillis()));
        return new PageTokenCodec(list, "namespace, service, instance id, reasons and times");
    }

    /** Returns the token codec for listing the status overrides of one namespace, or of all if it is empty. */
    static PageTokenCodec ofOverrides(String clusterId, String namespace) {
        return new PageTokenCodec(String.join("\n", "overrides", clusterId, namespace), "namespace");
    }

    /** Returns the token codec for listing the weight overrides of one namespace, or of all if it is empty. */
    static PageTokenCodec ofWeightOverrides(String clusterId, String namespace) {
        return new PageTokenCodec(String.join("\n", "weights", clusterId, namespace), "namespace");
    }

    /** Returns the token codec for listing the sessions, locks or keys with a prefix. */
    static PageTokenCodec ofPrefix(String kind, String clusterId, QualifiedName prefix) {
        return new PageTokenCodec(
                String.join("\n", kind, clusterId, prefix.namespace(), prefix.name()), "namespace and prefix");
    }

    /** Returns the token codec for listing grants. */
    static PageTokenCodec ofGrants(String clusterId) {
        return new PageTokenCodec(String.join("\n", "grants", clusterId), "cluster");
    }

    /** Returns the token codec for the history of a service or of one of its instances. */
    static PageTokenCodec ofHistory(String clusterId, long foundingId, ServiceKey service, String instanceId) {
        return new PageTokenCodec(
                String.join("\n", "history", clusterIdentity(clusterId, foundingId), service.toString(), instanceId),
                "service and instance id");
    }

    /** Returns the token codec for a list of changes, losses or services in self-preservation. */
    static PageTokenCodec ofIncidents(
            String kind, String clusterId, long foundingId, IncidentScope scope, String otherFilters) {
        return new PageTokenCodec(
                String.join(
                        "\n",
                        kind,
                        clusterIdentity(clusterId, foundingId),
                        scope.namespace(),
                        scope.service(),
                        scope.zone(),
                        otherFilters),
                "query");
    }

    /** Returns the token codec for the instances that a query selects. */
    static PageTokenCodec ofInstances(
            String clusterId, ServiceKey service, InstanceSelectionCriteria criteria, String selector) {
        // The selector comes last because it may contain line breaks, which no other part can.
        String list = String.join(
                "\n",
                "instances",
                clusterId,
                service.namespace(),
                service.service(),
                criteria.filter().name(),
                criteria.preferredZone(),
                Integer.toString(criteria.minInZone()),
                selector);
        return new PageTokenCodec(list, "service, filter, selector and preferred zone");
    }

    /** Identifies the cluster by id and bootstrap id, for tokens whose position is a number that is meaningless in any other cluster. */
    private static String clusterIdentity(String clusterId, long foundingId) {
        return foundingId == 0 ? clusterId : clusterId + '\n' + foundingId;
    }

    /** Returns the token of the page that starts after the given name. */
    String after(String lastName) {
        byte[] name = lastName.getBytes(StandardCharsets.UTF_8);
        byte[] token = Arrays.copyOf(checksum(lastName), CHECKSUM_BYTES + name.length);
        System.arraycopy(name, 0, token, CHECKSUM_BYTES, name.length);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(token);
    }

    /** Verifies a token and returns the name after which its page starts. */
    String decode(String token) {
        if (token.length() > MAX_LENGTH) {
            throw invalid();
        }
        byte[] bytes;
        try {
            bytes = Base64.getUrlDecoder().decode(token);
        } catch (IllegalArgumentException e) {
            throw invalid();
        }
        if (bytes.length <= CHECKSUM_BYTES) {
            throw invalid();
        }
        String name = new String(bytes, CHECKSUM_BYTES, bytes.length - CHECKSUM_BYTES, StandardCharsets.UTF_8);
        // Compares the re-encoded token, because Base64 decoding ignores unused trailing bits.
        if (!after(name).equals(token)) {
            throw invalid();
        }
        return name;
    }

    /** Parses a number from a decoded token, which may be forged and contain anything. */
    long number(String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw invalid();
        }
    }

    /** Parses a non-negative list index from a decoded token. */
    int index(String text) {
        long index = number(text);
        if (index < 0 || index > Integer.MAX_VALUE) {
            throw invalid();
        }
        return (int) index;
    }

    private ApiException invalid() {
        return invalid(parameterNames);
    }

    /** Returns the error for a token that this registry did not issue, or issued for other values of the named parameters. */
    static ApiException invalid(String parameterNames) {
        return new ApiException(
                ErrorCode.INVALID_PAGE_TOKEN,
                "invalid page token: not issued by this registry for this " + parameterNames);
    }

    private byte[] checksum(String lastName) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            String input = list + '\n' + lastName;
            return Arrays.copyOf(digest.digest(input.getBytes(StandardCharsets.UTF_8)), CHECKSUM_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }
}
