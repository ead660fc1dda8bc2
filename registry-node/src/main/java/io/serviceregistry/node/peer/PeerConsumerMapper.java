package io.serviceregistry.node.peer;

import io.serviceregistry.node.api.validation.PageSize;
import io.serviceregistry.node.consumer.ConsumerRange;
import io.serviceregistry.node.consumer.NodeConsumerReport;
import io.serviceregistry.node.consumer.RequestCounts;
import io.serviceregistry.node.consumer.ServiceCall;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.mapper.ConsumerProtoMapper;
import io.serviceregistry.proto.peer.v1.CallsQuery;
import io.serviceregistry.proto.peer.v1.LocalConsumersRequest;
import io.serviceregistry.proto.peer.v1.LocalConsumersResponse;
import io.serviceregistry.proto.peer.v1.RecordedCall;
import io.serviceregistry.proto.peer.v1.RecordedCalls;
import io.serviceregistry.proto.peer.v1.RecordedRequests;
import java.util.Set;

/** Converts the queries for one node's consumers, and their results, to and from the peer schema. */
public final class PeerConsumerMapper {
    private PeerConsumerMapper() {}

    public static LocalConsumersRequest.Builder toSchema(ConsumerRange range) {
        LocalConsumersRequest.Builder request = LocalConsumersRequest.newBuilder()
                .setNamespace(range.service().namespace())
                .setService(range.service().service())
                .setAfter(range.after())
                .setByReportedService(true) // A node of release 1.3.0 would otherwise merge the rows of an address.
                .setMaxConsumers(range.limit())
                .setRequests(range.equals(ConsumerRange.REQUESTS));
        Set<String> addresses = range.ownAddresses();
        return addresses == null
                ? request
                : request.setCalls(CallsQuery.newBuilder().addAllOwnAddresses(addresses));
    }

    public static LocalConsumersResponse toSchema(NodeConsumerReport report) {
        LocalConsumersResponse.Builder response = LocalConsumersResponse.newBuilder()
                .setNode(ConsumerProtoMapper.node(report))
                .addAllConsumers(report.consumers().stream()
                        .map(ConsumerProtoMapper::consumer)
                        .toList());
        ServiceCall.Report calls = report.calls();
        if (calls != null) {
            response.getCallsBuilder()
                    .addAllIncoming(calls.incoming().stream()
                            .map(PeerConsumerMapper::toSchema)
                            .toList())
                    .addAllOutgoing(calls.outgoing().stream()
                            .map(PeerConsumerMapper::toSchema)
                            .toList())
                    .setTruncated(calls.truncated());
        }
        RequestCounts requests = report.requests();
        if (requests != null) {
            response.getRequestsBuilder()
                    .addAllCallers(requests.rows().stream()
                            .map(ConsumerProtoMapper::caller)
                            .toList())
                    .setMaxUnlistedRequests(requests.maxUnlisted())
                    .setRequestsPerSecond(requests.totalPerSecond());
        }
        return response.build();
    }

    public static ConsumerRange fromSchema(LocalConsumersRequest request) {
        if (request.getRequests()) {
            return ConsumerRange.REQUESTS;
        }
        return new ConsumerRange(
                new ServiceKey(request.getNamespace(), request.getService()),
                request.getAfter(),
                Math.min(request.getMaxConsumers(), PageSize.MAX + 1),
                request.hasCalls() ? Set.copyOf(request.getCalls().getOwnAddressesList()) : null);
    }

    public static NodeConsumerReport fromSchema(LocalConsumersResponse response) {
        NodeConsumerReport report = ConsumerProtoMapper.report(response.getNode(), response.getConsumersList());
        if (response.hasRequests()) {
            RecordedRequests requests = response.getRequests();
            return report.withRequests(new RequestCounts(
                    requests.getCallersList().stream()
                            .map(ConsumerProtoMapper::row)
                            .toList(),
                    requests.getMaxUnlistedRequests(),
                    requests.getRequestsPerSecond()));
        }
        if (!response.hasCalls()) {
            return report;
        }
        RecordedCalls calls = response.getCalls();
        return report.withCalls(new ServiceCall.Report(
                calls.getIncomingList().stream()
                        .map(PeerConsumerMapper::fromSchema)
                        .toList(),
                calls.getOutgoingList().stream()
                        .map(PeerConsumerMapper::fromSchema)
                        .toList(),
                calls.getTruncated()));
    }

    private static RecordedCall toSchema(ServiceCall call) {
        return RecordedCall.newBuilder()
                .setReportedService(call.reportedService())
                .setAddress(call.address())
                .setNamespace(call.target().namespace())
                .setService(call.target().service())
                .setCluster(call.cluster())
                .build();
    }

    private static ServiceCall fromSchema(RecordedCall call) {
        return new ServiceCall(
                call.getReportedService(),
                call.getAddress(),
                new ServiceKey(call.getNamespace(), call.getService()),
                call.getCluster());
    }
}
