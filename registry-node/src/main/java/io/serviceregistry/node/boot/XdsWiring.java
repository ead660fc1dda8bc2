package io.serviceregistry.node.boot;

import io.grpc.BindableService;
import io.serviceregistry.node.api.ApiOperations;
import io.serviceregistry.node.api.operation.AdmissionControl;
import io.serviceregistry.node.config.section.XdsConfig;
import io.serviceregistry.node.metrics.MetricDefinition;
import io.serviceregistry.node.metrics.NodeMetrics;
import io.serviceregistry.node.mirror.MirrorSet;
import io.serviceregistry.node.protocol.grpc.service.BidiStreamGrpcService;
import io.serviceregistry.node.protocol.xds.XdsCounters;
import io.serviceregistry.node.protocol.xds.XdsOmission;
import io.serviceregistry.node.protocol.xds.XdsServer;
import io.serviceregistry.node.protocol.xds.XdsStreamRejection;
import io.serviceregistry.node.time.Clock;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;

/** Starts the xDS server and registers its metrics. A class of its own, so that a node without xDS loads none of the classes it uses. */
final class XdsWiring {
    private XdsWiring() {}

    /** Returns the gRPC service of a node that waits for its cluster. */
    static BindableService rejecting(Supplier<? extends Throwable> cause) {
        return new BidiStreamGrpcService(XdsServer.METHOD, XdsStreamRejection.ofEveryStream(cause));
    }

    /** Returns the gRPC service of a server that runs on {@code thread} until that is shut down. */
    static BindableService start(
            XdsConfig config,
            ApiOperations operations,
            AdmissionControl admission,
            MirrorSet mirrors,
            String clusterId,
            NodeMetrics metrics,
            Clock clock,
            ScheduledExecutorService thread) {
        XdsServer server = XdsServer.start(
                config,
                operations,
                admission,
                mirrors,
                clusterId,
                Runtime.getRuntime().maxMemory(),
                clock,
                thread);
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
