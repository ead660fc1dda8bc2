package io.serviceregistry.node.api.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.api.cluster.ViewFreshness;
import io.serviceregistry.node.api.view.FailoverCandidates.HealthyCount;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FailoverCandidatesTest {
    private static final long MAX_LOCAL_AGE_MILLIS = 30_000;
    private static final Instance INSTANCE = instance();

    /** The number of live instances, and of those plus the retained ones. */
    private record Sizes(int live, int all) {}

    private final Map<AuthorizedReadView, Sizes> counts = new LinkedHashMap<>();

    @Test
    void prefersLiveLocalInstancesThenFreshMirrorsAndCountsNoRetainedInstanceBesideALiveOne() {
        local(1, 4, MAX_LOCAL_AGE_MILLIS);
        mirror("stale", 5, true);
        mirror("west", 2, false);
        mirror("north", 3, false);

        assertThat(IntStream.rangeClosed(1, 5).mapToObj(this::choose))
                .containsExactly("", "west", "north", "stale", "stale");
        assertThat(groups()).containsExactly(":1", "west:2", "north:3", ":3", "stale:5");
    }

    @Test
    void takesTheFirstGroupWithAnyInstanceIfNoneHasEnough() {
        local(0, 0, 0);
        mirror("west", 1, false);
        mirror("north", 2, false);

        assertThat(choose(3)).isEqualTo("west");
    }

    @Test
    void expiredInstancesDoNotKeepCallsFromALiveMirror() {
        local(0, 5, 0);
        counts.put(view(new CatalogOrigin("west", "west", false), 0), new Sizes(0, 6));
        mirror("north", 1, false);

        assertThat(List.of(choose(1), choose(5), choose(6))).containsOnly("north");
        assertThat(groups()).containsExactly("north:1", ":5", "west:6");
    }

    @Test
    void takesTheExpiredInstancesOfAMirrorIfNoneIsLive() {
        local(0, 0, 0);
        counts.put(view(new CatalogOrigin("west", "west", false), 0), new Sizes(0, 6));

        assertThat(choose(1)).isEqualTo("west");
    }

    @Test
    void takesTheFirstViewIfNoInstanceIsHealthy() {
        local(0, 0, 0);
        mirror("west", 0, false);

        assertThat(choose(1)).isEmpty();
        assertThat(groups()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {MAX_LOCAL_AGE_MILLIS + 1, ViewFreshness.UNKNOWN_AGE_MILLIS})
    void aStaleLocalViewFollowsTheFreshMirrors(long ageMillis) {
        local(2, 2, ageMillis);
        mirror("west", 1, false);
        mirror("stale", 2, true);

        assertThat(List.of(choose(1), choose(2))).containsExactly("west", "");
        assertThat(groups()).containsExactly("west:1", ":2", "stale:2");
    }

    private void local(int live, int all, long ageMillis) {
        counts.put(view(CatalogOrigin.LOCAL, ageMillis), new Sizes(live, all));
    }

    private void mirror(String name, int healthy, boolean stale) {
        counts.put(view(new CatalogOrigin(name, name, stale), 0), new Sizes(healthy, healthy));
    }

    /** Returns the name of the chosen remote, after checking that scanning and counting agree. */
    private String choose(int minHealthy) {
        FailoverCandidates candidates = new FailoverCandidates(List.copyOf(counts.keySet()), MAX_LOCAL_AGE_MILLIS);
        AuthorizedReadView chosen =
                candidates.choose(this::instances, minHealthy).from();
        assertThat(candidates.chooseByCount(
                        from -> HealthyCount.of(
                                counts.get(from).live(),
                                counts.get(from).all() - counts.get(from).live()),
                        minHealthy))
                .isSameAs(chosen);
        return chosen.origin().remoteName();
    }

    private List<String> groups() {
        return new FailoverCandidates(List.copyOf(counts.keySet()), MAX_LOCAL_AGE_MILLIS)
                .groups(this::instances).stream()
                        .map(group -> group.from().origin().remoteName()
                                + ':'
                                + group.healthy().size())
                        .toList();
    }

    /** Returns the counted instances, and one that is draining. */
    private List<InstanceView> instances(AuthorizedReadView from) {
        Sizes count = counts.get(from);
        StateMachineDriver registry = StateMachineDriver.started();
        registry.register("orders/draining");
        registry.apply(Fixtures.override("orders/draining", DeclaredInstanceStatus.DRAINING));
        return Stream.concat(
                        IntStream.range(0, count.all())
                                .mapToObj(i -> new InstanceView(INSTANCE, null, i >= count.live())),
                        Stream.of(registry.instance("orders/draining")))
                .toList();
    }

    private static AuthorizedReadView view(CatalogOrigin origin, long ageMillis) {
        return new AuthorizedReadView(
                new CatalogView(StateImage.empty()), OptionalLong.of(ageMillis), Permissions.NONE, origin);
    }

    private static Instance instance() {
        StateMachineDriver registry = StateMachineDriver.started();
        registry.register("orders/i-1");
        return registry.instance("orders/i-1").instance();
    }
}
