package io.serviceregistry.client.internal.route;

import io.grpc.netty.NettyChannelBuilder;
import io.serviceregistry.client.CallObserver;
import io.serviceregistry.client.ClientConfig;
import io.serviceregistry.client.internal.call.RpcCounters;
import io.serviceregistry.client.internal.concurrent.ListenerNotifier;
import io.serviceregistry.client.internal.concurrent.SerialScheduler;
import io.serviceregistry.client.internal.lease.LeaseCounters;
import io.serviceregistry.client.internal.watch.CountingWatchStreams;
import io.serviceregistry.client.internal.watch.ReconnectingWatch;
import java.util.List;
import java.util.function.Consumer;

/**
 * The settings, threads and counters that a client's connections to all clusters share.
 *
 * @param scheduler runs renewals, retries and member discovery
 * @param watcher runs watches and views
 * @param onWatchTerminated called once for each watch that terminates
 */
public record ClientResources(
        ClientConfig config,
        SerialScheduler scheduler,
        SerialScheduler watcher,
        ListenerNotifier notifier,
        Consumer<NettyChannelBuilder> channelOptions,
        RpcCounters calls,
        List<CallObserver> observers,
        LeaseCounters leases,
        CountingWatchStreams.Counters streams,
        Consumer<ReconnectingWatch> onWatchTerminated) {}
