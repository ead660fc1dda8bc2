package io.serviceregistry.cli.command.apply;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.cli.testkit.RecordingTerminal;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceFilter;
import io.serviceregistry.client.InstanceWatch;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.node.testkit.Shared;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests {@code apply} and {@code export} with more instances and services than they request at once. */
class BulkApplyClusterTest {
    private final SharedSecureNode node;

    BulkApplyClusterTest(@Shared SharedSecureNode node) {
        this.node = node;
    }

    @Test
    void reportsEachResultOfAWindowThatPartlyFailsAndStartsNoLaterWrite() throws IOException {
        apply("partly", 1, i -> "service: old, id: a");
        node.run(0, "quota set partly --max-instances 101");
        node.write("partly", services("partly", 200, i -> "service: new, id: i%03d".formatted(i)));

        RecordingTerminal printed = node.execute(1, "apply -f ~/partly --prune");

        assertThat(printed.err()).contains("stopped at instance partly/new/", "after 100 of 201 writes", "quota");
        assertThat(printed.out()).contains("100 created, 28 failed.");
        List<String> created = reported(printed, "create");
        assertThat(reported(printed, "fail")).hasSize(28).doesNotContainAnyElementsOf(created);
        assertThat(stored("partly")).containsAll(created).contains("old/a").hasSize(101);
    }

    @Test
    void deletesNothingIfAnotherWriteFails() throws IOException {
        apply("renamed", 1, i -> "service: web, id: old");
        node.run(0, "quota set renamed --max-instances 1");
        node.write("renamed", services("renamed", 1, i -> "service: web, id: new"));

        node.run(1, "apply -f ~/renamed --prune");

        assertThat(stored("renamed")).containsExactly("web/old");
    }

    @Test
    void claimantsOfAnExclusiveTagAreRegisteredInTheOrderOfTheirIds() throws IOException {
        apply("order", 1, i -> "service: db, id: i00");
        // An existing instance is read again before its write, so a concurrent creation would overtake it.
        apply("order", 20, i -> "service: db, id: i%02d, exclusive-tags: [primary]".formatted(i));

        assertThat(node.client.allInstances(ServiceQuery.of("order/db")).map(Instance::leaseId))
                .hasSize(20)
                .isSorted();
    }

    @Test
    void exportsAndPrunesExactlyTheReadableInstancesOfALargeNamespace() throws IOException {
        IntFunction<String> entry = i -> "service: %s, id: i%d, weight: 7, %s: [primary]"
                .formatted(i < 140 ? "s" + i : "big", i, i % 500 == 0 ? "exclusive-tags" : "tags");
        apply("many", 1_200, entry);
        node.run(0, "drain s1 i1 -n many --reason test --yes");
        node.run(0, "weight set big -n many -l primary --weight 3");
        node.run(0, "token create many --allow discover:many/s* --out ~/many.token");

        assertThat(node.run(0, "export ~/many-all --set many -n many --service *"))
                .startsWith("1200 exported");
        assertThat(node.run(0, "apply -f ~/many-all")).isEqualTo("1200 unchanged.\n");
        assertThat(node.run(0, "export ~/many-big --set many -n many --service big --service s1*"))
                .startsWith("1111 exported");
        assertThat(node.run(0, "export ~/many-own --set many -n many --token-file ~/many.token"))
                .startsWith("140 exported");
        for (String name : List.of("big", "a:b", "absent")) {
            assertThat(node.run(3, "export ~/many-none --set many -n many --token-file ~/many.token --service " + name))
                    .contains("has no instance that matches '" + name + "'");
        }
        assertThat(node.run(3, "export ~/many-none --set many -n many --service a:b"))
                .contains("a_x003A_b");

        node.write("many", services("many", 1, entry));
        assertThat(node.run(0, "apply -f ~/many --prune")).endsWith("1199 deleted, 1 unchanged.\n");
        assertThat(stored("many")).containsExactly("s0/i0");
    }

    private void apply(String set, int count, IntFunction<String> entry) throws IOException {
        node.apply(0, set, services(set, count, entry), "");
    }

    private static String services(String namespace, int count, IntFunction<String> entry) {
        return IntStream.range(0, count)
                .mapToObj(i -> "- {namespace: " + namespace + ", " + entry.apply(i) + "}\n")
                .collect(joining("", "services:\n", ""));
    }

    private static List<String> reported(RecordingTerminal printed, String action) {
        return printed.out()
                .lines()
                .filter(line -> line.startsWith(action + " instance "))
                .map(line -> line.split(" ")[2].split("/", 2)[1])
                .toList();
    }

    private List<String> stored(String namespace) {
        try (InstanceWatch watch =
                node.client.watch(WatchQuery.of().inNamespace(namespace).withFilter(InstanceFilter.ALL))) {
            return watch.awaitSynced(Duration.ofSeconds(30)).all().stream()
                    .map(instance ->
                            instance.key().service() + '/' + instance.key().instanceId())
                    .toList();
        }
    }
}
