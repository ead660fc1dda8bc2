package io.serviceregistry.node.protocol.consul.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.command.DeregisterInstance;
import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.catalog.command.RegisterInstance.Condition;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.protocol.consul.ConsulApiFixture;
import io.serviceregistry.node.protocol.consul.model.ConsulInstance;
import io.serviceregistry.node.testkit.SeededProperty;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Verifies that a client can use a Consul index from one node on any other, regardless of which changes each node has seen. */
class ConsulIndexPropertyTest {
    private static final List<BlockingQueryTopic> TOPICS = List.of(
            BlockingQueryTopic.NAMES,
            BlockingQueryTopic.EVERYTHING,
            BlockingQueryTopic.NODES,
            new BlockingQueryTopic(BlockingQueryTopic.Kind.NODES_OF_SERVICES, ""),
            BlockingQueryTopic.ofChecks("critical"),
            new BlockingQueryTopic(BlockingQueryTopic.Kind.SERVICE, "web"),
            new BlockingQueryTopic(BlockingQueryTopic.Kind.SERVICE, "WEB"),
            new BlockingQueryTopic(BlockingQueryTopic.Kind.NODE, "h0"));

    private record Response(BlockingQueryTopic topic, long index, List<?> result) {}

    @Test
    void theIndexIsEqualOnAllNodesMonotonicAndMissesNoChange() {
        SeededProperty.check(ConsulIndexPropertyTest.class, 10, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            StateMachineDriver registry = StateMachineDriver.started();
            ConsulCatalog follower = ConsulCatalog.of("default", new CatalogView(registry.image()));
            List<ChangeSet> unseen = new ArrayList<>();
            List<Response> responses = new ArrayList<>();
            for (int i = 0; i < 50; i++) {
                registry.apply(command(random, new CatalogView(registry.image())));
                unseen.add(new ChangeSet(registry.revision(), 0, registry.lastChanges()));
                ConsulCatalog restarted = ConsulCatalog.of("default", new CatalogView(registry.image()));
                TOPICS.forEach(
                        topic -> responses.add(new Response(topic, topic.index(restarted), result(topic, restarted))));
                if (random.nextInt(3) == 0) {
                    follower = follower.withChanges(unseen, restarted.view());
                    unseen.clear();
                    assertThat(follower.indexes()).isEqualTo(restarted.indexes());
                    check(follower, responses);
                    check(restarted, responses);
                }
            }
        });
    }

    private static void check(ConsulCatalog catalog, List<Response> responses) {
        for (Response before : responses) {
            BlockingQueryTopic topic = before.topic();
            assertThat(topic.index(catalog))
                    .isGreaterThanOrEqualTo(Math.max(before.index(), topic.unchangedSince(catalog)));
            if (topic.unchangedSince(catalog) <= before.index()) {
                assertThat(result(topic, catalog)).as("%s", topic).isEqualTo(before.result());
            }
        }
    }

    private static List<?> result(BlockingQueryTopic topic, ConsulCatalog catalog) {
        return switch (topic.kind()) {
            case SERVICE -> catalog.ofService(topic.name()).toList();
            case NODE -> catalog.ofNode(topic.name()).toList();
            case NAMES ->
                catalog.names()
                        .map(name -> name + catalog.indexes().tags().get(name))
                        .toList();
            case NODES -> List.copyOf(catalog.indexes().byNode().keys());
            case NODES_OF_SERVICES ->
                catalog.ofService("db").map(ConsulInstance::node).toList();
            case FAILING_CHECKS ->
                catalog.all()
                        .filter(each -> each.status() == CheckStatus.CRITICAL)
                        .toList();
            case EVERYTHING -> catalog.all().toList();
        };
    }

    private static Command command(SplittableRandom random, CatalogView view) {
        InstanceSpec spec = ConsulApiFixture.nonConsulInstance(
                        List.of("web", "Web", "db").get(random.nextInt(3)), "p" + random.nextInt(2))
                .endpoints(List.of(new Endpoint("", "http://h" + random.nextInt(3))))
                .tags(List.of("t" + random.nextInt(2)))
                .status(random.nextInt(4) == 0 ? DeclaredInstanceStatus.DOWN : DeclaredInstanceStatus.UP)
                .build();
        return view.find(spec.key()).isPresent() && random.nextInt(4) != 0
                ? new DeregisterInstance(spec.key(), 0)
                : new RegisterInstance(spec, Condition.NONE, 0);
    }
}
