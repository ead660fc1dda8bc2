package io.serviceregistry.node.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.DeregisterInstance;
import io.serviceregistry.node.core.command.RegisterInstance;
import io.serviceregistry.node.core.command.RegisterInstance.Condition;
import io.serviceregistry.node.core.model.Endpoint;
import io.serviceregistry.node.core.model.InstanceSpec;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.LoggedRegistry;
import io.serviceregistry.node.testkit.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Verifies that a client can use a Consul index from one node on any other, regardless of which changes each node has seen. */
class IndexPropertyTest {
    private static final List<Topic> TOPICS = List.of(
            Topic.NAMES,
            Topic.EVERYTHING,
            new Topic(Topic.Kind.SERVICE, "web"),
            new Topic(Topic.Kind.SERVICE, "WEB"),
            new Topic(Topic.Kind.NODE, "h0"));

    private record Told(Topic topic, long index, List<?> answer) {}

    @Test
    void anIndexIsTheSameOnAllNodesNeverGoesBackAndHidesNoChange() {
        Seeds.check(IndexPropertyTest.class, 10, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            LoggedRegistry registry = LoggedRegistry.started();
            Catalog follower = Catalog.of("default", new CatalogView(registry.image()));
            List<ChangeSet> unseen = new ArrayList<>();
            List<Told> told = new ArrayList<>();
            for (int i = 0; i < 50; i++) {
                registry.apply(command(random, new CatalogView(registry.image())));
                unseen.add(new ChangeSet(registry.revision(), 0, registry.lastChanges()));
                Catalog restarted = Catalog.of("default", new CatalogView(registry.image()));
                TOPICS.forEach(topic -> told.add(new Told(topic, topic.index(restarted), answer(topic, restarted))));
                if (random.nextInt(3) == 0) {
                    follower = follower.after(unseen, restarted.view());
                    unseen.clear();
                    assertThat(follower.lookups()).isEqualTo(restarted.lookups());
                    check(follower, told);
                    check(restarted, told);
                }
            }
        });
    }

    private static void check(Catalog catalog, List<Told> told) {
        for (Told before : told) {
            Topic topic = before.topic();
            assertThat(topic.index(catalog))
                    .isGreaterThanOrEqualTo(Math.max(before.index(), topic.unchangedSince(catalog)));
            if (topic.unchangedSince(catalog) <= before.index()) {
                assertThat(answer(topic, catalog)).as("%s", topic).isEqualTo(before.answer());
            }
        }
    }

    private static List<?> answer(Topic topic, Catalog catalog) {
        return switch (topic.kind()) {
            case SERVICE -> catalog.ofService(topic.name()).toList();
            case NODE -> catalog.ofNode(topic.name()).toList();
            case NAMES ->
                catalog.names()
                        .map(name -> name + catalog.lookups().tags().of(name))
                        .toList();
            case EVERYTHING, NOTHING -> catalog.all().toList();
        };
    }

    private static Command command(SplittableRandom random, CatalogView view) {
        InstanceSpec spec = Agent.foreign(List.of("web", "Web", "db").get(random.nextInt(3)), "p" + random.nextInt(2))
                .endpoints(List.of(new Endpoint("", "http://h" + random.nextInt(3))))
                .tags(List.of("t" + random.nextInt(2)))
                .build();
        return view.find(spec.key()).isPresent() && random.nextInt(4) != 0
                ? new DeregisterInstance(spec.key(), 0)
                : new RegisterInstance(spec, Condition.NONE, 0);
    }
}
