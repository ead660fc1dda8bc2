package io.serviceregistry.node.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.config.DnsConfig;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.TlsMode;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.Outcome;
import io.serviceregistry.node.core.model.Endpoint;
import io.serviceregistry.node.core.model.InstanceKey;
import io.serviceregistry.node.core.model.InstanceSpec;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.door.CallObserver;
import io.serviceregistry.node.replication.ReadBarrier;
import io.serviceregistry.node.replication.Views;
import io.serviceregistry.node.service.AdmissionControl;
import io.serviceregistry.node.service.Discovery;
import io.serviceregistry.node.service.ReadConsistency;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.Gates;
import io.serviceregistry.node.testkit.LoggedRegistry;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ManualReadiness;
import io.serviceregistry.node.testkit.ManualScheduler;
import io.serviceregistry.node.testkit.NodeFiles;
import java.net.InetAddress;
import java.nio.file.Path;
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
final class TestedZone implements CallObserver {
    final LoggedRegistry leader = LoggedRegistry.started();
    final ManualReadiness readiness = new ManualReadiness();
    final Queue<String> counted = new ConcurrentLinkedQueue<>();
    final DnsConfig config;
    final Discovery discovery;
    long ageMillis;
    InetAddress sender = InetAddress.getLoopbackAddress();
    Upstream upstream = Upstream.NONE;
    ReadBarrier barrier = budget -> CompletableFuture.completedFuture(catchUp());

    private final ManualClock clock = new ManualClock();
    private final Views views = new Views(new CatalogView(leader.image()), Runnable::run);
    private final Responder responder;

    TestedZone(Map<String, String> variables) {
        NodeConfig node = new NodeFiles(Path.of("unused"), "test", "n1").config(TlsMode.OFF, variables);
        ManualScheduler thread = new ManualScheduler(clock);
        ReadBarrier chosen = budget -> barrier.await(budget);
        config = node.dns();
        discovery = new Discovery(
                "test",
                new ReadConsistency(chosen, views, () -> OptionalLong.of(ageMillis), thread),
                new AdmissionControl(
                        readiness,
                        Gates.auth(Gates.OPEN, node.budget(), clock),
                        views,
                        chosen,
                        (caller, action) -> {}));
        responder = new Responder(
                config,
                new Zone(config, "10.9.9.9", new Random(1)),
                new Lookup(config, discovery, thread, thread),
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
        assertThat(leader.apply(command)).isNotInstanceOf(Outcome.Rejected.class);
        catchUp();
    }

    void operate(Command command) {
        leader.apply(leader.nextHeader(leader.timeMillis()), List.of(Gates.byOperator(command)));
        catchUp();
    }

    CatalogView catchUp() {
        views.publish(new CatalogView(leader.image()));
        return views.current();
    }

    Messages.Answer ask(String type, String name) {
        return ask(Messages.question(type, name));
    }

    Messages.Answer ask(byte[] question) {
        return answer(send(question).orElseThrow());
    }

    Optional<CompletableFuture<byte[]>> send(byte[] datagram) {
        return responder.answer(datagram, sender, true);
    }

    Messages.Answer answer(CompletableFuture<byte[]> answer) {
        if (!answer.isDone()) {
            clock.advance(NodeRecords.GATHER);
        }
        assertThat(answer).isCompleted();
        return Messages.read(answer.join());
    }

    @Override
    public CallObserver.Operation operation(String door, String operation) {
        return new CallObserver.Operation() {
            @Override
            public void answered(String outcome, long nanos) {
                closed(outcome);
            }

            @Override
            public void closed(String outcome) {
                counted.add(operation + ' ' + outcome);
            }
        };
    }
}
