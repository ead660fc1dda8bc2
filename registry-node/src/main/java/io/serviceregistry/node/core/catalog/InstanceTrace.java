package io.serviceregistry.node.core.catalog;

import io.serviceregistry.node.core.common.Fingerprint;
import java.util.Objects;

/**
 * The facts about a changed instance that the change history keeps after its removal. They are part of the state digest.
 *
 * @param endpoint the scheme, host and port of the first endpoint, or empty. The other parts of a URI may contain credentials
 * @param lost true if the instance crashed, its lease expired or a critical check removed it, and it was not drained or in maintenance
 * @param leaseExpired true if the lease expired with this change
 * @param detectionMillis how long before a loss the instance may have failed: the TTL, or the removal delay of the check; otherwise 0
 * @param crashed true if the change is a deregistration that reported a crash
 */
public record InstanceTrace(
        String zone, String endpoint, boolean lost, boolean leaseExpired, long detectionMillis, boolean crashed)
        implements Fingerprint.Part {
    /** The trace of a change from a feature level that records none. Adds nothing to the digest. */
    public static final InstanceTrace NONE = new InstanceTrace("", "", false, false, 0, false);

    public static InstanceTrace of(InstanceChange change) {
        InstanceView view = change.after() == null ? change.before() : change.after();
        if (view == null) {
            return NONE;
        }
        InstanceSpec spec = view.instance().spec();
        boolean failed = change.reason() == ChangeReason.LAPSED
                || (change.reason() == ChangeReason.EXPIRED && !view.instance().expired());
        boolean planned = view.override() != null
                || spec.status() == DeclaredInstanceStatus.DRAINING
                || spec.status() == DeclaredInstanceStatus.OUT_OF_SERVICE;
        return new InstanceTrace(
                spec.zone(),
                endpointOf(spec),
                failed && !planned,
                change.isLeaseExpiry(),
                failed && !planned ? timeToDetect(change, spec) : 0,
                false);
    }

    /**
     * Returns the trace of a deregistration that reported a crash. Only an override excuses it: a failing program often reports DRAINING
     * or OUT_OF_SERVICE on its way out.
     */
    public static InstanceTrace ofCrash(InstanceChange change) {
        InstanceTrace place = of(change);
        boolean lost = Objects.requireNonNull(change.before()).override() == null;
        return new InstanceTrace(place.zone, place.endpoint, lost, false, 0, true);
    }

    /** Returns the part of the first endpoint that the history keeps, or an empty string if there is no endpoint. */
    public static String endpointOf(InstanceSpec spec) {
        return spec.endpoints().isEmpty() ? "" : origin(spec.endpoints().get(0).uri());
    }

    /** Returns the zone and the endpoint as a suffix for a line of text, such as {@code " in eu-1c at http://10.0.0.7:80"}. */
    public String location() {
        return (zone.isEmpty() ? "" : " in " + zone) + (endpoint.isEmpty() ? "" : " at " + endpoint);
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        if (!equals(NONE)) {
            fingerprint.add(zone).add(endpoint).add(lost).add(leaseExpired).add(detectionMillis);
        }
        if (crashed) {
            fingerprint.add(true);
        }
    }

    private static long timeToDetect(InstanceChange change, InstanceSpec spec) {
        return change.isLeaseExpiry()
                ? spec.ttlMillis()
                : spec.checks().stream()
                        .filter(HealthCheck::isPendingRemoval)
                        .mapToLong(HealthCheck::removeAfterMillis)
                        .min()
                        .orElse(0);
    }

    /** Does not use {@code java.net.URI}, which is slow, and whose results may depend on the JDK's version. */
    private static String origin(String uri) {
        int separator = uri.indexOf("://");
        int start = separator < 0 ? 0 : separator + 3;
        int end = start;
        while (end < uri.length() && "/?#".indexOf(uri.charAt(end)) < 0) {
            end++;
        }
        int userEnd = uri.lastIndexOf('@', end - 1);
        return userEnd < start ? uri.substring(0, end) : uri.substring(0, start) + uri.substring(userEnd + 1, end);
    }
}
