package io.serviceregistry.node.api.incident;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class MassExpiryTest {
    private final OutageFixture outage = new OutageFixture();

    @Test
    void anOutageIsOneEventWhateverTheTtlsAndRemovalDelays() {
        for (int i = 0; i < 5; i++) {
            outage.register("native/n" + i, "eu-1c", 5_000, 10_000);
            outage.register("eureka/e" + i, "eu-1c", 90_000, 0);
            outage.runSeconds(2);
        }
        outage.runSeconds(90);

        assertThat(events())
                .singleElement()
                .returns("10 leases expired in eu-1c", MassExpiry::summary)
                .returns(2, MassExpiry::services)
                .returns(93_000L, each -> each.lastMillis() - each.firstMillis());
    }

    @Test
    void occasionalExpiriesNeitherConnectTwoOutagesNorHideTheirCauses() {
        for (int i = 0; i < 9; i++) {
            outage.register("s" + i + "/rack7", "a", 1_000, 0);
        }
        for (int i = 0; i < 6; i++) {
            outage.runSeconds(10);
            outage.register("job/j" + i, "b", 1_000, 0);
        }
        outage.runSeconds(10);
        for (int i = 0; i < 9; i++) {
            outage.register("pay/p" + i, i % 2 == 0 ? "a" : "b", 1_000, 0);
        }
        outage.runSeconds(1);

        assertThat(events())
                .extracting(MassExpiry::summary)
                .containsExactly(
                        "10 leases expired in 2 zones (9 for default/pay)",
                        "10 leases expired (9 in a) (9 on host rack7)");
    }

    @Test
    void oneFlappingInstanceIsNoMassExpiry() {
        var lease = outage.register("pay/p1", "a", 1_000, 60_000);
        for (int i = 0; i < 10; i++) {
            outage.runSeconds(1);
            outage.registry.renew(lease);
        }
        assertThat(events()).isEmpty();
    }

    private List<MassExpiry> events() {
        return MassExpiry.listIn(outage.view(), change -> true);
    }
}
