package io.serviceregistry.node.core.catalog.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.EndpointAddresses;
import io.serviceregistry.node.core.catalog.InstanceGroup;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.List;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HostIndexTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 7, 300})
    void agreesWithAScanWhileTheCatalogGrowsAndShrinks(int hosts) {
        SplittableRandom random = new SplittableRandom(hosts);
        SortedMap<InstanceKey, InstanceSpec> specs = new TreeMap<>();
        HostIndex index = HostIndex.EMPTY;
        for (int step = 0; step < 6_000; step++) {
            String path = "s" + random.nextInt(5) + '/' + random.nextInt(100);
            boolean removes = random.nextInt(100) < (step / 1_500 % 2 == 0 ? 10 : 98);
            InstanceSpec now = removes
                    ? null
                    : on(
                            path,
                            random.ints(random.nextInt(4), 0, hosts)
                                    .mapToObj(i -> "h" + i)
                                    .toArray(String[]::new));
            InstanceSpec previous = removes ? specs.remove(Fixtures.key(path)) : specs.put(now.key(), now);
            index = index.withChange(previous, now);

            String host = "h" + random.nextInt(hosts);
            assertThat(index.candidatesOn(host))
                    .isEqualTo(specs.values().stream()
                            .filter(spec -> EndpointAddresses.hostsOf(spec).contains(host))
                            .map(InstanceSpec::key)
                            .toList());
        }
        for (InstanceSpec spec : specs.values()) {
            index = index.withChange(spec, null);
        }
        assertThat(index).isEqualTo(HostIndex.EMPTY);
    }

    @Test
    void aDrainFindsTheInstancesThatAreOnItsHostNowAlsoAfterARestart() {
        StateMachineDriver registry = StateMachineDriver.started();
        for (int i = 0; i < 200; i++) {
            registry.apply(Fixtures.register(on("web/" + i, "h" + i)));
        }
        HostIndex earlier = registry.image().hosts();
        registry.restart();
        assertThat(registry.image().hosts()).isEqualTo(earlier);
        Stream.of(on("web/1", "b_"), on("web/2", "h2", "B_."), on("web/3", "a~"), on("db/1", "b_"), on("db/1", "h1"))
                .forEach(spec -> registry.apply(Fixtures.register(spec)));

        registry.apply(Fixtures.override(
                InstanceGroup.first(InstanceGroup.ALL_NAMESPACES, "", "b_"), DeclaredInstanceStatus.DRAINING));

        assertThat(registry.image().hosts().candidatesOn("b_"))
                .as("includes the host with the same hash")
                .contains(Fixtures.key("web/3"));
        assertThat(registry.lastChanges())
                .map(change -> change.key().instanceId())
                .containsExactly("1", "2");
        assertThat(earlier.candidatesOn("h1")).containsExactly(Fixtures.key("web/1"));
    }

    private static InstanceSpec on(String path, String... hosts) {
        List<Endpoint> endpoints = Stream.of(hosts)
                .map(host -> new Endpoint("", "http://" + host + ":80"))
                .toList();
        return Fixtures.spec(path).toBuilder().endpoints(endpoints).build();
    }
}
