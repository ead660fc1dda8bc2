package io.serviceregistry.node.boot;

import io.grpc.BindableService;
import io.serviceregistry.node.metrics.MetricDefinition;
import io.serviceregistry.node.metrics.NodeMetrics;
import io.serviceregistry.node.protocol.grpc.service.BidiStreamGrpcService;
import io.serviceregistry.node.protocol.xds.XdsCounters;
import io.serviceregistry.node.protocol.xds.XdsOmission;
import io.serviceregistry.node.protocol.xds.XdsServer;
import io.serviceregistry.node.protocol.xds.XdsStreamRejection;
import java.util.function.Supplier;

/** Starts the xDS server and registers its metrics. A class of its own, so that a node without xDS loads none of the classes it uses. */
final class XdsWiring {
    private XdsWiring() {}

    /** Returns the gRPC service of a node that waits for its cluster. */
    static BindableService rejecting(Supplier<? extends Throwable> cause) {
        return new BidiStreamGrpcService(XdsServer.METHOD, XdsStreamRejection.ofEveryStream(cause));
    }

    /** Returns the gRPC service of a server that runs until the node's threads are shut down. */
    static BindableService start(ClientProtocolServers servers) {
        NodeComponents node = servers.node();
        NodeMetrics metrics = servers.metrics();
        XdsServer server = XdsServer.start(
                node.config.xds(),
                servers.operations(),
                node.admission,
                node.mirrors,
                node.roster.id(),
                Runtime.getRuntime().maxMemory(),
                node.clock,
                node.threads.xds());
        XdsCounters counters = server.counters();
        metrics.gauge(MetricDefinition.XDS_STREAMS, counters::streams);
        metrics.gauge(MetricDefinition.XDS_PENDING, server::pendingResponses);
        metrics.counter(MetricDefinition.XDS_RESPONSES, counters::responses);
        metrics.counter(MetricDefinition.XDS_BYTES, counters::sentBytes);
        metrics.counter(MetricDefinition.XDS_NACKS, counters::nacks);
        for (XdsOmission reason : XdsOmission.values()) {
            metrics.counter(MetricDefinition.XDS_OMISSIONS, () -> counters.omissions(reason), "reason", reason.label());
        }
        return new BidiStreamGrpcService(server);
    }
}
