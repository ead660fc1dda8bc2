package io.serviceregistry.node.protocol.common;

import io.serviceregistry.node.api.ApiOperations;
import io.serviceregistry.node.api.operation.AdmissionControl;
import io.serviceregistry.node.config.cluster.ClusterTopology;
import io.serviceregistry.node.metrics.CallMetricsRecorder;
import io.serviceregistry.node.net.limits.ClientBacklog;
import io.serviceregistry.node.net.limits.ResponseMemoryPool;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.time.Clock;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.function.Function;

/**
 * The components of a running node that a client protocol may use.
 *
 * @param threads returns a thread factory for a given thread name
 * @param rpc runs short tasks that do not block, such as parsing a request
 * @param background runs work that grows with the catalog; may reject tasks
 */
public record ProtocolContext(
        ApiOperations operations,
        AdmissionControl admission,
        ClusterTopology cluster,
        ConsensusView consensus,
        ResponseMemoryPool responses,
        ClientBacklog backlog,
        CallMetricsRecorder calls,
        Clock clock,
        Function<String, ThreadFactory> threads,
        Executor rpc,
        Executor background,
        Random random) {}
