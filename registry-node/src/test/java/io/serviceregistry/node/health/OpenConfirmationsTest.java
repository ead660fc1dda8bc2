package io.serviceregistry.node.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.common.ServiceKey;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

class OpenConfirmationsTest {
    private static final ServiceKey GONE = new ServiceKey("shop", "gone");
    private static final ServiceKey CART = new ServiceKey("shop", "cart");

    private final OpenConfirmations open = new OpenConfirmations();

    @Test
    void oneServiceLeavesRoomForOthersAndGetsItsOwnBack() {
        List<Future<?>> requests = fill(GONE, true);
        assertThat(requests).hasSize(1_366);
        assertThat(open.hasRoom(CART, true)).isTrue();

        requests.forEach(request -> open.remove(GONE, request));
        assertThat(fill(GONE, true)).hasSameSizeAs(requests);
    }

    @Test
    void oneNamespaceLeavesRoomForOthers() {
        for (int i = 0; i < 100; i++) {
            fill(new ServiceKey("shop", "gone-" + i), true);
        }
        assertThat(open.hasRoom(CART, true)).isFalse();
        assertThat(open.hasRoom(new ServiceKey("bank", "ledger"), true)).isTrue();
    }

    @Test
    void criticalChecksLeaveRoomForNewFailuresOfTheirService() {
        fill(GONE, false);
        assertThat(open.hasRoom(GONE, true)).isTrue();
    }

    private List<Future<?>> fill(ServiceKey service, boolean urgent) {
        List<Future<?>> requests = new ArrayList<>();
        while (open.hasRoom(service, urgent)) {
            Future<?> request = new CompletableFuture<>();
            open.add(service, request);
            requests.add(request);
        }
        return requests;
    }
}
