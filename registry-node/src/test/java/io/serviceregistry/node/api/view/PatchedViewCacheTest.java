package io.serviceregistry.node.api.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.core.view.ServiceView;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.StateMachineDriver;
import io.serviceregistry.node.time.CacheSweeper;
import java.lang.ref.WeakReference;
import org.junit.jupiter.api.Test;

class PatchedViewCacheTest {
    private final ManualClock clock = new ManualClock();
    private final CacheSweeper sweeper = new CacheSweeper(clock);
    private final PatchedViewCache<String, Integer> cache = new PatchedViewCache<>(sweeper, 10, (key, value) -> 1);
    private final StateMachineDriver registry = StateMachineDriver.started();

    @Test
    void anUnusedValueReleasesItsVersionOfTheService() {
        registry.register("a/first");
        assertThat(readSizeOfLastPatch()).isEqualTo(1);
        WeakReference<Object> oldVersion = new WeakReference<>(service().version());
        registry.register("a/second");

        for (int i = 0; i < 4; i++) {
            sweep();
        }
        System.gc();

        assertThat(oldVersion.get()).isNull();
        assertThat(cache.size()).isZero();
    }

    @Test
    void aValueThatIsReadCanBePatchedAfterALongTimeWithoutChanges() {
        registry.registerMany("a", 50, Fixtures.TTL_MILLIS, 60_000);
        for (int i = 0; i < 10; i++) {
            assertThat(readSizeOfLastPatch()).isEqualTo(50);
            sweep();
        }

        registry.register("a/new");
        System.gc();

        assertThat(readSizeOfLastPatch()).isEqualTo(1);
    }

    private int readSizeOfLastPatch() {
        return cache.get("", service(), () -> 0, (value, changes) -> changes.size());
    }

    private ServiceView service() {
        return new CatalogView(registry.image()).service(Fixtures.service("a")).orElseThrow();
    }

    private void sweep() {
        clock.advance(CacheSweeper.INTERVAL);
        sweeper.tick();
    }
}
