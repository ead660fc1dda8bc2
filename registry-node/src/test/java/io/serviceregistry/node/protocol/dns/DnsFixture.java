package io.serviceregistry.node.protocol.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.api.CatalogSources;
import io.serviceregistry.node.api.operation.AdmissionControl;
import io.serviceregistry.node.api.operation.ConsistentViewProvider;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.view.CatalogReadSource;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.section.DnsConfig;
import io.serviceregistry.node.config.value.NodeTlsMode;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.feed.ChangeFeed;
import io.serviceregistry.node.metrics.CallMetricsRecorder;
import io.serviceregistry.node.replication.ViewPublisher;
import io.serviceregistry.node.replication.read.ReadBarrier;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ManualReadiness;
import io.serviceregistry.node.testkit.ManualScheduler;
import io.serviceregistry.node.testkit.NodeTlsFiles;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The DNS query handler with real admission control, but without sockets and with a manual clock. */
final class DnsFixture implements CallMetricsRecorder {
    final StateMachineDriver leader = StateMachineDriver.started();
    final ManualReadiness readiness = new ManualReadiness();
    final Queue<String> counted = new ConcurrentLinkedQueue<>();
    final DnsConfig config;
    final ManualFederatedCatalog federation;
    final DnsCatalogs catalogs;
    long ageMillis;
    List<ClusterMember> members = List.of();
    InetAddress sender = InetAddress.getLoopbackAddress();
    UpstreamResolver upstream = UpstreamResolver.NONE;
    ReadBarrier barrier = budget -> CompletableFuture.completedFuture(catchUp());

    private final ManualClock clock = new ManualClock();
    private final ViewPublisher views = new ViewPublisher(new CatalogView(leader.image()), Runnable::run);
    private final ChangeFeed feed = new ChangeFeed(views::current);
    private final DnsQueryHandler responder;

    DnsFixture(Map<String, String> variables) {
        NodeConfig node = new NodeTlsFiles(Path.of("unused"), "test", "n1").config(NodeTlsMode.OFF, variables);
        ManualScheduler thread = new ManualScheduler(clock);
        ReadBarrier chosen = budget -> barrier.await(budget);
        config = node.dns();
        CatalogReadSource catalog = CatalogSources.of(
                new ConsistentViewProvider(chosen, views, () -> OptionalLong.of(ageMillis), thread),
                new AdmissionControl(
                        readiness,
                        AuthFixtures.auth(AuthFixtures.OPEN, node.budget(), clock),
                        views,
                        chosen,
                        (caller, action) -> {}),
                feed);
        federation = new ManualFederatedCatalog(catalog);
        catalogs = new DnsCatalogs(catalog, federation, "test");
        DnsZone zone = new DnsZone(config, "10.9.9.9", new Random(1));
        responder = new DnsQueryHandler(
                config,
                zone,
                new DnsCatalogLookup(config, zone, catalogs, () -> members, thread, thread),
                query -> upstream.exchange(query),
                this,
                clock);
    }

    static InstanceSpec.Builder instance(String service, String id, String address) {
        return InstanceSpec.builder(new InstanceKey(Fixtures.service(service), id))
                .endpoints(List.of(new Endpoint("", "http://" + address)));
    }

    void register(String service, String... addresses) {
        Stream.of(addresses).forEach(address -> register(instance(service, address, address)));
    }

    void register(InstanceSpec.Builder instance) {
        apply(Fixtures.register(instance.build()));
    }

    void registerMany(String service, int count) {
        IntStream.range(0, count).forEach(i -> register(service, "10.1." + i / 256 + '.' + i % 256));
    }

    void apply(Command command) {
        assertThat(leader.apply(command)).isNotInstanceOf(CommandOutcome.Rejected.class);
        catchUp();
    }

    void applyAsOperator(Command command) {
        leader.apply(leader.nextHeader(leader.timeMillis()), List.of(AuthFixtures.byOperator(command)));
        catchUp();
    }

    CatalogView catchUp() {
        long missed = leader.revision() - views.current().image().revision();
        views.publish(new CatalogView(leader.image()));
        if (missed == 1) {
            feed.publish(List.of(new ChangeSet(leader.revision(), leader.timeMillis(), leader.lastChanges())));
        } else if (missed > 1) {
            feed.reset();
        }
        return views.current();
    }

    DnsClientCodec.Response query(String type, String name) {
        return query(DnsClientCodec.query(type, name));
    }

    DnsClientCodec.Response query(byte[] question) {
        return awaitResponse(send(question).orElseThrow());
    }

    Optional<CompletableFuture<byte[]>> send(byte[] datagram) {
        return responder.handle(datagram, sender, true);
    }

    DnsClientCodec.Response awaitResponse(CompletableFuture<byte[]> response) {
        clock.advance(Duration.ZERO);
        assertThat(response).isCompleted();
        return DnsClientCodec.read(response.join());
    }

    @Override
    public CallMetricsRecorder.OperationRecorder operation(String protocol, String operation) {
        return new CallMetricsRecorder.OperationRecorder() {
            @Override
            public void onResponse(ApiCaller caller, String outcome, long nanos, String traceparent) {
                onStreamClosed(caller, outcome);
            }

            @Override
            public void onStreamClosed(ApiCaller caller, String outcome) {
                counted.add(operation + ' ' + outcome);
            }
        };
    }
}
