package io.serviceregistry.node.api.incident;

import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.ChangeHistoryRecord;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.state.DeleteNamespace;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.Fixtures;
import java.util.Collection;
import java.util.Collections;
import org.junit.jupiter.api.Test;

class HistoryIndexTest {
    private final OutageFixture outage = new OutageFixture();

    @Test
    void followsTheEvictionsOfOneServiceAndOfTheWholeHistory() {
        lose("old/a");
        lose("s0/a");
        assertThat(verified(outage.view()).losses()).hasSize(2);

        fillHistoryOf("s0");
        assertThat(verified(outage.view()).losses()).hasSize(1);

        for (int i = 1; i < 10; i++) {
            fillHistoryOf("s" + i);
            verified(outage.view());
        }
        assertThat(verified(outage.view()).losses()).isEmpty();
    }

    @Test
    void fitsAnOlderViewAndAnUnrelatedHistory() {
        lose("pay/a");
        CatalogView older = outage.view();
        lose("pay/b");
        verified(outage.view());
        verified(older);

        OutageFixture other = new OutageFixture();
        for (int i = 0; i < 9; i++) {
            other.registerLive("web/w" + i, "c");
        }
        assertThat(verified(other.view()).losses()).isEmpty();
    }

    @Test
    void forgetsADeletedNamespaceAndStillFitsAViewFromBefore() {
        lose("pay/a");
        InstanceKey key = new InstanceKey(new ServiceKey("shop", "cart"), "a");
        outage.registry.register(Fixtures.register(
                Fixtures.spec("cart/a", 1_000, 0).toBuilder().key(key).build()));
        lose("pay/b");
        CatalogView before = outage.view();
        assertThat(verified(before).losses()).hasSize(3);

        outage.registry.apply(new DeleteNamespace("shop", true));

        assertThat(verified(outage.view()).losses()).hasSize(2);
        assertThat(verified(before).losses()).hasSize(3);
    }

    /** Replaces one instance again and again in one entry, because the driver checks the whole state after each. */
    private void fillHistoryOf(String service) {
        Command register = Fixtures.register(Fixtures.spec(service + "/busy", InstanceSpec.NO_TTL, 0));
        outage.registry.applyTogether(Collections.nCopies(5_000, register).toArray(Command[]::new));
    }

    private void lose(String path) {
        outage.register(path, "c", 1_000, 0);
        outage.runSeconds(2);
    }

    private static HistoryIndex verified(CatalogView view) {
        HistoryIndex index = HistoryIndex.of(view);
        Collection<ChangeHistoryRecord> all = view.image().history().values();
        var expected = all.stream().collect(groupingBy(change -> change.key().service()));
        assertThat(index.services().keySet()).isEqualTo(expected.keySet());
        expected.forEach(
                (service, changes) -> assertThat(index.changesOf(service)).isEqualTo(changes));
        assertThat(index.losses())
                .isEqualTo(all.stream().filter(change -> change.trace().lost()).toList());
        return index;
    }
}
