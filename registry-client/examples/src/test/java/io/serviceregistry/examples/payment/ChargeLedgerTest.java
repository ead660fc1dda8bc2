package io.serviceregistry.examples.payment;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.examples.payment.ChargeLedger.Charge;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ChargeLedgerTest {

    private final AtomicInteger ids = new AtomicInteger();
    private final ChargeLedger charges = new ChargeLedger(() -> "pay-" + ids.incrementAndGet());

    @Test
    void deduplicatesRepeatedCharges() {
        Charge first = charges.charge("a", 100);
        charges.charge("b", 100);
        assertThat(charges.charge("a", 100)).isEqualTo(first);
        assertThat(charges.chargeCount()).isEqualTo(2);
    }

    @Test
    void anOrderThatWasChargedIsNotChargedAnotherAmount() {
        charges.charge("a", 100);
        assertThat(charges.charge("a", 200)).isEqualTo(new Charge("pay-1", 100));
    }

    @Test
    void evictsTheLeastRecentlyUsedCharge() {
        Charge first = charges.charge("first", 1);
        charges.charge("second", 1);
        for (int i = 2; i < ChargeLedger.MAX_ENTRIES; i++) {
            charges.charge("order-" + i, 1);
        }
        assertThat(charges.charge("first", 1)).as("the limit is met").isEqualTo(first);

        charges.charge("one more", 1);
        assertThat(charges.charge("first", 1)).as("recently used").isEqualTo(first);
        assertThat(charges.charge("second", 1).paymentId())
                .as("forgotten: charged again")
                .isNotEqualTo("pay-2");
        assertThat(charges.chargeCount()).isEqualTo(ChargeLedger.MAX_ENTRIES + 2);
    }
}
