package io.serviceregistry.node.replica.source;

import io.serviceregistry.node.config.cluster.ClusterTopology;
import io.serviceregistry.node.replication.CommittedLog;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.ViewPublisher;
import io.serviceregistry.node.replication.read.ReadBarrier;

/** The parts of a voter from which it feeds replicas. */
public record FeedSource(
        ClusterTopology cluster,
        String bootstrapHash,
        ConsensusView consensus,
        CommittedLog log,
        ViewPublisher views,
        ReadBarrier barrier) {}
