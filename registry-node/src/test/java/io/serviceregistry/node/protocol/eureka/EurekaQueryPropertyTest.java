package io.serviceregistry.node.protocol.eureka;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.api.view.AuthorizedNamespaceView;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.feed.ChangeLog;
import io.serviceregistry.node.feed.ChangeLogView;
import io.serviceregistry.node.protocol.eureka.model.EurekaListEntry;
import io.serviceregistry.node.protocol.eureka.model.EurekaRegion;
import io.serviceregistry.node.protocol.eureka.model.EurekaVipIndex;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.RandomCatalogViews;
import io.serviceregistry.node.testkit.SeededProperty;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class EurekaQueryPropertyTest {
    @Test
    void resultsFromPatchedIndexesEqualAScan() {
        SeededProperty.check(EurekaQueryPropertyTest.class, 4, seed -> {
            EurekaVipIndex vips = new EurekaVipIndex(1 << 20);
            EurekaApplicationSummaries summaries = new EurekaApplicationSummaries(1 << 20);
            RandomCatalogViews.forEachOfOneCluster(seed, view -> {
                EurekaRegionView from = new EurekaRegionView(
                        EurekaRegion.LOCAL,
                        new AuthorizedNamespaceView(
                                RandomCatalogViews.read(view), "default", new ChangeLogView(new ChangeLog(1, 1))),
                        view.image().timeMillis() - Fixtures.TTL_MILLIS);
                List<EurekaListEntry> all = EurekaApplication.all(from).stream()
                        .flatMap(app -> app.instances().stream())
                        .toList();
                assertThat(Stream.of("a", "B", "c").flatMap(name -> EurekaApplication.named(name, from).stream()))
                        .containsExactlyElementsOf(EurekaApplication.all(from));
                Map<EurekaQuery, Predicate<EurekaListEntry>> queries = Map.of(
                        new EurekaQuery(EurekaQuery.Kind.INSTANCE, "", "i-3"),
                                each -> each.name().id().equals("i-3"),
                        new EurekaQuery(EurekaQuery.Kind.VIP, "", "A"),
                                each -> each.instance()
                                        .key()
                                        .service()
                                        .service()
                                        .equals("A"),
                        new EurekaQuery(EurekaQuery.Kind.SECURE_VIP, "", "b"),
                                each -> each.name().app().equals("B"));
                assertThat(new EurekaQuery(EurekaQuery.Kind.DELTA, "", "")
                                .evaluate(from, EurekaApplication.all(from), vips, summaries)
                                .instances())
                        .isSubsetOf(all)
                        .filteredOn(each -> each.instance().modifiedAtMillis() >= from.sinceMillis()
                                || !each.instance().expired())
                        .containsExactlyElementsOf(all.stream()
                                .filter(each -> each.instance().modifiedAtMillis() >= from.sinceMillis())
                                .toList());
                for (EurekaApplication remote :
                        EurekaApplication.all(new EurekaRegionView(new EurekaRegion("west", 1), from.view(), 0))) {
                    assertThat(summaries.of(remote, 0).counts().hash())
                            .isEqualTo(EurekaStatusCounts.of(remote.instances()).hash());
                }
                queries.forEach((query, matches) -> assertThat(
                                List.copyOf(query.evaluate(from, EurekaApplication.all(from), vips, summaries)
                                        .instances()))
                        .as("%s", query)
                        .isEqualTo(expected(query, all.stream().filter(matches).toList(), view)));
                assertThat(new EurekaQuery(EurekaQuery.Kind.ALL, "", "")
                                .evaluate(from, EurekaApplication.all(from), vips, summaries)
                                .hash())
                        .isEqualTo(EurekaStatusCounts.of(all).hash());
            });
        });
    }

    /** A VIP without a live instance offers its retained ones, even if their application has a live instance with another VIP. */
    private static List<EurekaListEntry> expected(EurekaQuery query, List<EurekaListEntry> matching, CatalogView view) {
        if (query.kind() == EurekaQuery.Kind.INSTANCE
                || matching.stream().anyMatch(each -> each.view().isKnownAlive())) {
            return matching;
        }
        return matching.stream()
                .map(each -> new EurekaListEntry(
                        each.name(),
                        view.find(each.instance().key()).orElseThrow(),
                        each.weightUnit(),
                        each.deleted(),
                        each.region()))
                .toList();
    }
}
