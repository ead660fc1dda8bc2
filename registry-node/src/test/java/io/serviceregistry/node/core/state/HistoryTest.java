package io.serviceregistry.node.core.state;

import static io.serviceregistry.node.testkit.Gates.ADDRESS;
import static io.serviceregistry.node.testkit.Gates.by;
import static io.serviceregistry.node.testkit.Gates.byOperator;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.serviceregistry.node.core.access.Identity;
import io.serviceregistry.node.core.change.Change;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.command.EntryHeader;
import io.serviceregistry.node.core.command.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.SetOverride;
import io.serviceregistry.node.core.command.UpdateInstance;
import io.serviceregistry.node.core.model.ChangeReason;
import io.serviceregistry.node.core.model.Deed;
import io.serviceregistry.node.core.model.FeatureLevel;
import io.serviceregistry.node.core.model.InstanceKey;
import io.serviceregistry.node.core.model.OverrideScope;
import io.serviceregistry.node.core.model.Status;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.LoggedRegistry;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

/** Tests the content and the size limits of the change history. */
class HistoryTest {
    private final History history = new History(TreePMap.empty());

    @Test
    void itSaysWhoAndWhyFromItsLevelOn() {
        LoggedRegistry registry = LoggedRegistry.started();
        registry.registerMany("payments", 1, 1_000, 0);
        registry.apply(new RaiseFeatureLevel(registry.term(), FeatureLevel.RIGHTS));
        InstanceKey key = Fixtures.key("payments/i-0");
        registry.apply(
                new EntryHeader(1, registry.image().logIndex() + 1, 1, 0, 77),
                List.of(
                        by(Identity.anonymous(ADDRESS), new UpdateInstance(key, 0, 0, Status.DRAINING, null, null, 0)),
                        byOperator(new SetOverride(OverrideScope.of(key.service()), Status.DOWN, "disk", "", 0))));
        registry.advance(1_000);
        registry.expireAll();

        assertThat(registry.image().history().values())
                .extracting(Deed::reason, Deed::caller, Deed::address, Deed::detail, Deed::wallMillis)
                .containsExactly(
                        tuple(ChangeReason.UPDATED, "anonymous", ADDRESS, "status UP to DRAINING", 77L),
                        tuple(ChangeReason.OVERRIDDEN, "operator:root", ADDRESS, "DOWN for the service: disk", 77L),
                        tuple(ChangeReason.EXPIRED, "", "", "", 0L));
    }

    @Test
    void aServiceThatFlapsWipesOutItsOwnPastAlone() {
        keep(history, "quiet/i");
        IntStream.range(0, History.MAX_OF_A_SERVICE + 10).forEach(i -> keep(history, "flaps/i"));

        assertThat(history.deeds())
                .hasSize(History.MAX_OF_A_SERVICE + 1)
                .containsKeys(1L, 12L)
                .doesNotContainKey(11L);
    }

    @Test
    void theOldestGoFirstAlsoAfterARestart() {
        IntStream.rangeClosed(0, History.MAX_DEEDS).forEach(i -> keep(history, i % 100 + "/i"));
        History restarted = new History(history.deeds());
        keep(history, "a/i");
        keep(restarted, "a/i");

        assertThat(history.deeds().size()).isEqualTo(History.MAX_DEEDS);
        assertThat(history.deeds().firstKey()).isEqualTo(3);
        assertThat(restarted.sum()).isEqualTo(history.sum());
    }

    @Test
    void longNamesTakeNoMoreRoom() {
        IntStream.range(0, 10).forEach(i -> keep(history, "a/" + "x".repeat(History.MAX_CHARACTERS / 4)));

        assertThat(history.deeds().keySet()).containsExactly(8L, 9L, 10L);
    }

    private static void keep(History history, String path) {
        history.keep(
                new ChangeSet(1, 1, List.of(new Change(Fixtures.key(path), null, null, ChangeReason.EXPIRED))),
                null,
                0);
    }
}
