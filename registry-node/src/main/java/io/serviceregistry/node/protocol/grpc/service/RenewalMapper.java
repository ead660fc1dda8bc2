package io.serviceregistry.node.protocol.grpc.service;

import io.serviceregistry.node.api.operation.RegistrationOperations.Renewed;
import io.serviceregistry.proto.v1.Renewal;
import io.serviceregistry.proto.v1.RenewalStatus;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Converts the results of lease renewals to the messages of the public API, in request order. */
final class RenewalMapper {
    private RenewalMapper() {}

    static List<Renewal> all(long[] leaseIds, Renewed renewed) {
        List<Renewal> renewals = new ArrayList<>(leaseIds.length);
        for (long leaseId : leaseIds) {
            renewals.add(renewal(leaseId, status(leaseId, renewed)));
        }
        return renewals;
    }

    /** Returns the results of the leases whose status is not {@code RENEWED}. */
    static List<Renewal> exceptions(long[] leaseIds, Renewed renewed) {
        if (renewed.denied().isEmpty()
                && renewed.exceptions().recovered().isEmpty()
                && renewed.exceptions().replaced().isEmpty()
                && renewed.exceptions().unknown().isEmpty()) {
            return List.of();
        }
        List<Renewal> renewals = new ArrayList<>();
        for (long leaseId : leaseIds) {
            RenewalStatus status = status(leaseId, renewed);
            if (status != RenewalStatus.RENEWAL_STATUS_RENEWED) {
                renewals.add(renewal(leaseId, status));
            }
        }
        return renewals;
    }

    private static Renewal renewal(long leaseId, RenewalStatus status) {
        return Renewal.newBuilder().setLeaseId(leaseId).setStatus(status).build();
    }

    private static RenewalStatus status(long leaseId, Renewed renewed) {
        if (contains(renewed.denied(), leaseId)) {
            return RenewalStatus.RENEWAL_STATUS_DENIED;
        }
        if (contains(renewed.exceptions().recovered(), leaseId)) {
            return RenewalStatus.RENEWAL_STATUS_RECOVERED;
        }
        if (contains(renewed.exceptions().replaced(), leaseId)) {
            return RenewalStatus.RENEWAL_STATUS_REPLACED;
        }
        return contains(renewed.exceptions().unknown(), leaseId)
                ? RenewalStatus.RENEWAL_STATUS_UNKNOWN
                : RenewalStatus.RENEWAL_STATUS_RENEWED;
    }

    private static boolean contains(List<Long> ascending, long leaseId) {
        return !ascending.isEmpty() && Collections.binarySearch(ascending, leaseId) >= 0;
    }
}
