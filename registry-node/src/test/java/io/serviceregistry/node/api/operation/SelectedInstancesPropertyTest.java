package io.serviceregistry.node.api.operation;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.api.operation.DiscoveryOperations.HealthFilter;
import io.serviceregistry.node.api.operation.InstancePager.Page;
import io.serviceregistry.node.api.validation.SelectorParser;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.RandomLog;
import io.serviceregistry.node.testkit.RandomLog.LogEntry;
import io.serviceregistry.node.testkit.SeededProperty;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

/** Checks properties of instance selection and pagination in random states, including expiry, self-preservation and status overrides. */
class SelectedInstancesPropertyTest {
    private static final List<String> SELECTORS = List.of("", "version=1", "version notin (1,2)", "blue", "!blue");

    @Test
    void returnsOnlyThePreferredZoneIfItHasEnoughHealthyInstances() {
        AtomicInteger stayed = new AtomicInteger();
        AtomicInteger spilledOver = new AtomicInteger();
        forRandomStates((view, random) -> {
            ServiceKey service = Fixtures.service(random.nextInt(2) == 0 ? "a" : "b");
            InstanceSelectionCriteria anyZone = anyZone(random);
            String zone = "zone-" + random.nextInt(3); // the third zone has no instances
            int min = 1 + random.nextInt(3);
            SelectedInstances all = SelectedInstances.of(view, service, anyZone);
            SelectedInstances chosen = SelectedInstances.of(
                    view, service, new InstanceSelectionCriteria(anyZone.filter(), anyZone.selector(), zone, min));

            List<InstanceView> inZone = all.instances().stream()
                    .filter(instance -> instance.instance().spec().zone().equals(zone))
                    .toList();
            long healthy = inZone.stream().filter(InstanceView::isOffered).count();
            assertThat(chosen.spilledOver()).isEqualTo(healthy < min);
            assertThat(chosen.instances()).isEqualTo(chosen.spilledOver() ? all.instances() : inZone);
            assertThat(chosen.emptyReason()).isEqualTo(all.emptyReason());
            assertThat(chosen.total()).isEqualTo(all.total());
            assertThat(all.spilledOver()).as("without a preference").isFalse();
            (chosen.spilledOver() ? spilledOver : stayed).incrementAndGet();
        });
        assertThat(stayed).hasPositiveValue();
        assertThat(spilledOver).hasPositiveValue();
    }

    @Test
    void allPagesTogetherEqualTheFullResult() {
        AtomicInteger pages = new AtomicInteger();
        forRandomStates((view, random) -> {
            ServiceKey service = Fixtures.service(random.nextInt(2) == 0 ? "a" : "b");
            InstanceSelectionCriteria choice = anyZone(random);
            SelectedInstances all = SelectedInstances.of(view, service, choice);
            PageTokenCodec tokens = PageTokenCodec.ofInstances("local", service, choice, "");
            List<InstanceView> seen = new ArrayList<>();
            String after = "";
            String token;
            do {
                int limit = 1 + random.nextInt(4);
                Page page = new InstancePager(() -> tokens, after, limit).of(all.instances());
                token = page.nextToken();
                assertThat(page.to() - page.from())
                        .as("full, or the last")
                        .isBetween(token.isEmpty() ? 0 : limit, limit);
                assertThat(token.isEmpty())
                        .as("nothing follows")
                        .isEqualTo(page.to() == all.instances().size());
                seen.addAll(all.instances().subList(page.from(), page.to()));
                after = token.isEmpty() ? "" : tokens.decode(token);
                pages.incrementAndGet();
            } while (!token.isEmpty());
            assertThat(seen).isEqualTo(all.instances());
        });
        assertThat(pages).hasValueGreaterThan(300);
    }

    @Test
    void aPageContinuesAfterARemovedInstance() {
        forRandomStates((view, random) -> {
            List<InstanceView> all = SelectedInstances.of(view, Fixtures.service("a"), anyZone(random))
                    .instances();
            String after = "i-" + random.nextInt(10);
            PageTokenCodec tokens = PageTokenCodec.ofServices("local", "default"); // unused by this test
            Page rest = new InstancePager(() -> tokens, after, 0).of(all);
            assertThat(all.subList(rest.from(), rest.to()))
                    .isEqualTo(all.stream()
                            .filter(instance ->
                                    instance.instance().key().instanceId().compareTo(after) > 0)
                            .toList());
            assertThat(rest.nextToken()).isEmpty();
        });
    }

    private static InstanceSelectionCriteria anyZone(SplittableRandom random) {
        String selector = SELECTORS.get(random.nextInt(SELECTORS.size()));
        return InstanceSelectionCriteria.of(
                HealthFilter.values()[random.nextInt(3)], SelectorParser.parse("selector", selector));
    }

    private static void forRandomStates(BiConsumer<CatalogView, SplittableRandom> property) {
        SeededProperty.check(SelectedInstancesPropertyTest.class, 5, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            StateMachineDriver registry = new StateMachineDriver();
            RandomLog log = new RandomLog(seed);
            for (int i = 0; i < 300; i++) {
                LogEntry entry = log.next(registry.image());
                registry.apply(entry.header(), entry.commands());
                property.accept(new CatalogView(registry.image()), random);
            }
        });
    }
}
