package io.serviceregistry.cli.cluster;

import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.proto.v1.AccessServiceGrpc;
import io.serviceregistry.proto.v1.ListMissingRightsResponse;
import io.serviceregistry.proto.v1.MissingRight;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The callers that lack a permission, aggregated over all cluster members.
 *
 * @param responses the responses of the members that responded
 * @param failedNodes the error for each member that did not respond, by node id
 * @param within older calls are ignored: a node retains them for a day, but their caller may have obtained a token since
 */
public record MissingPermissionsReport(
        List<ListMissingRightsResponse> responses, Map<String, String> failedNodes, Duration within) {
    /** Queries all members, as {@link MemberResponses#gather} does. */
    public static MissingPermissionsReport gather(AdminCalls admin, List<String> addresses, Duration within) {
        MemberResponses<ListMissingRightsResponse> all = MemberResponses.gather(
                admin,
                addresses,
                address -> admin.at(address).callAsync(AccessServiceGrpc.getListMissingRightsMethod()),
                response -> response.getHeader().getNodeId());
        return new MissingPermissionsReport(List.copyOf(all.byNode().values()), all.failedNodes(), within);
    }

    /** Returns the missing permissions seen within the time window, most recent first. */
    public List<MissingRight> missing() {
        return kinds().stream()
                .filter(each -> Duration.ofMillis(each.getAgeMillis()).compareTo(within) <= 0)
                .toList();
    }

    /** Returns the number of missing permissions that were last seen before the time window. */
    public int older() {
        return kinds().size() - missing().size();
    }

    /** Merges the entries of all nodes that have the same caller, address, call and missing permission, summing their counts. */
    private List<MissingRight> kinds() {
        Map<List<String>, MissingRight> kinds = new LinkedHashMap<>();
        responses.stream()
                .flatMap(nodeResponse -> nodeResponse.getMissingList().stream())
                .sorted(Comparator.comparingLong(MissingRight::getAgeMillis))
                .forEach(each -> kinds.merge(
                        List.of(each.getCaller(), each.getAddress(), each.getCall(), each.getMissing()),
                        each,
                        MissingPermissionsReport::sum));
        return List.copyOf(kinds.values());
    }

    /** Returns the ids of the nodes whose list is truncated because they had too many callers. */
    public List<String> incomplete() {
        return responses.stream()
                .filter(ListMissingRightsResponse::getIncomplete)
                .map(nodeResponse -> nodeResponse.getHeader().getNodeId())
                .toList();
    }

    /** Returns true if enforcing access control would reject at least one known caller. */
    public boolean wouldRejectCallers() {
        return !missing().stream().allMatch(MissingRight::getAllowedAsAnonymous);
    }

    /** Returns true if every member returned a complete list and enforcing access control would reject no caller. */
    public boolean isSafeToEnforce() {
        return !wouldRejectCallers() && failedNodes.isEmpty() && incomplete().isEmpty();
    }

    private static MissingRight sum(MissingRight later, MissingRight earlier) {
        return later.toBuilder()
                .setAllowedAsAnonymous(later.getAllowedAsAnonymous() && earlier.getAllowedAsAnonymous())
                .setCalls(later.getCalls() + earlier.getCalls())
                .build();
    }
}
