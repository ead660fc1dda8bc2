package io.serviceregistry.node.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.config.DnsConfig;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.model.Status;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.LoggedRegistry;
import io.serviceregistry.node.testkit.Seeds;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class ListedServiceTest {
    private final DnsConfig config = new TestedZone(Map.of()).config;

    @Test
    void anUpdatedServiceHasTheRecordsOfANewOne() {
        Seeds.check(ListedServiceTest.class, 5, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            LoggedRegistry registry = LoggedRegistry.started();
            ListedService updated = new ListedService(config);
            for (int round = 0; round < 40; round++) {
                random.ints(random.nextInt(1, 4)).forEach(any -> registry.apply(command(random)));
                new CatalogView(registry.image())
                        .service(Fixtures.service("web"))
                        .ifPresent(service -> {
                            ListedService fresh = new ListedService(config);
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
            case 1 -> Fixtures.updateStatus("web/" + id, 0, Status.DOWN);
            default ->
                Fixtures.register(
                        TestedZone.instance("web", id, "10.0.0." + random.nextInt(3) + ":8" + random.nextInt(2))
                                .tags(random.nextBoolean() ? List.of("T" + random.nextInt(2)) : List.of())
                                .weight(random.nextInt(1, 200))
                                .build());
        };
    }
}
