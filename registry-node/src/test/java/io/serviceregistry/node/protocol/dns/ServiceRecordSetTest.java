package io.serviceregistry.node.protocol.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.config.section.DnsConfig;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.SeededProperty;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class ServiceRecordSetTest {
    private final DnsConfig config = new DnsFixture(Map.of()).config;

    @Test
    void incrementalUpdateEqualsFullRebuild() {
        SeededProperty.check(ServiceRecordSetTest.class, 5, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            StateMachineDriver registry = StateMachineDriver.started();
            ServiceRecordSet updated = new ServiceRecordSet(config, host -> host);
            for (int round = 0; round < 40; round++) {
                random.ints(random.nextInt(1, 4)).forEach(any -> registry.apply(command(random)));
                new CatalogView(registry.image())
                        .service(Fixtures.service("web"))
                        .ifPresent(service -> {
                            ServiceRecordSet fresh = new ServiceRecordSet(config, host -> host);
                            fresh.update(service);
                            updated.update(service);

                            assertThat(updated.size()).isEqualTo(fresh.size());
                            for (String tag : List.of("", "t0", "t1", "absent")) {
                                assertThat(updated.find(tag))
                                        .as("tag '%s'", tag)
                                        .isEqualTo(fresh.find(tag));
                            }
                        });
            }
        });
    }

    /** Returns a random write. Instances often share a host, and sometimes a port. */
    private static Command command(SplittableRandom random) {
        String id = "i" + random.nextInt(8);
        return switch (random.nextInt(6)) {
            case 0 -> Fixtures.deregister("web/" + id, 0);
            case 1 -> Fixtures.updateStatus("web/" + id, 0, DeclaredInstanceStatus.DOWN);
            default ->
                Fixtures.register(
                        DnsFixture.instance("web", id, "10.0.0." + random.nextInt(3) + ":8" + random.nextInt(2))
                                .tags(random.nextBoolean() ? List.of("T" + random.nextInt(2)) : List.of())
                                .weight(random.nextInt(1, 200))
                                .build());
        };
    }
}
