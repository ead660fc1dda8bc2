package io.serviceregistry.node.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.catalog.command.RegisterInstance.Condition;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.testkit.Fixtures;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ValueInternerTest {
    private final ValueInterner interner = new ValueInterner();

    @Test
    void sharesEqualValuesBetweenInstances() {
        InstanceSpec first = internViaCommand(spec("payments/i-1", "a"));
        InstanceSpec second = internViaCommand(spec("payments/i-2", "a"));
        assertThat(second.zone()).isSameAs(first.zone());
        assertThat(second.metadata()).isSameAs(first.metadata());
        assertThat(second.tags().get(0)).isSameAs(first.tags().get(0));
        assertThat(second.endpoints().get(0).name())
                .isSameAs(first.endpoints().get(0).name());
        assertThat(second.checks().get(0).name()).isSameAs(first.checks().get(0).name());
        assertThat(second.checks().get(0).output())
                .isSameAs(first.checks().get(0).output());
    }

    @Test
    void metadataThatDifferInOneValueShareTheOthers() {
        InstanceSpec first = internViaCommand(spec("payments/i-1", "a"));
        InstanceSpec second = internViaCommand(spec("payments/i-2", "b"));
        assertThat(second.metadata().get("host")).isEqualTo("b");
        assertThat(second.metadata().get("version")).isSameAs(first.metadata().get("version"));
        assertThat(second.metadata().lastKey()).isSameAs(first.metadata().lastKey());
    }

    @Test
    void aSpecStaysEqualDespiteEvictions() {
        for (int i = 0; i < 100_000; i++) { // six times the size of the cache
            InstanceSpec spec = spec("payments/i-" + i, "h" + i);
            assertThat(interner.intern(spec).equals(spec)).as("%s", spec).isTrue();
        }
    }

    @Test
    void aCommandStaysEqualAndSharesItsValues() {
        RequestId request = new RequestId("client-1", 7, 3, 0);
        InstanceSpec first = internViaCommand(spec("payments/i-1", "a"));
        InstanceSpec copy = spec("payments/i-1", "a");
        LoggedCommand register = new LoggedCommand(request, 9, new RegisterInstance(copy, Condition.PREVIOUS_LEASE, 5));
        assertThat(interner.intern(register)).isEqualTo(register);
        LoggedCommand update = new LoggedCommand(
                request,
                9,
                new UpdateInstance(copy.key(), 5, 6, DeclaredInstanceStatus.UP, copy.metadata(), copy.checks(), 7));
        assertThat(interner.intern(update)).isEqualTo(update);
        assertThat(((UpdateInstance) interner.intern(update).command()).metadata())
                .isSameAs(first.metadata());
        LoggedCommand weight = LoggedCommand.internal(Fixtures.updateWeight("payments/i-1", 5, 7));
        assertThat(interner.intern(weight)).isSameAs(weight);
    }

    private InstanceSpec internViaCommand(InstanceSpec spec) {
        return ((RegisterInstance) interner.intern(LoggedCommand.internal(Fixtures.register(spec)))
                        .command())
                .spec();
    }

    /** Returns a spec whose strings are new objects, so that none is already shared. */
    private static InstanceSpec spec(String path, String host) {
        SortedMap<String, String> metadata = new TreeMap<>();
        metadata.put(copy("host"), copy(host));
        metadata.put(copy("version"), copy("1"));
        return InstanceSpec.builder(Fixtures.key(path))
                .endpoints(List.of(new Endpoint(copy("http"), "http://10.0.0.7:8080")))
                .metadata(metadata)
                .tags(List.of(copy("blue")))
                .zone(copy("zone-a"))
                .checks(List.of(new HealthCheck(copy("db"), CheckStatus.PASSING, copy("fine"))))
                .ttlMillis(Fixtures.TTL_MILLIS)
                .removeAfterMillis(Fixtures.REMOVE_AFTER_MILLIS)
                .build();
    }

    private static String copy(String text) {
        return String.valueOf(text.toCharArray());
    }

    @Test
    void sharesEqualProbes() {
        InstanceSpec first = interner.intern(SampleStateImages.probed()
                .withChecks(SampleStateImages.probed().checks().subList(0, 1)));
        InstanceSpec second = interner.intern(SampleStateImages.probed());
        assertThat(second).isEqualTo(SampleStateImages.probed());
        assertThat(second.checks().get(0).probe())
                .isSameAs(first.checks().get(0).probe());
    }
}
