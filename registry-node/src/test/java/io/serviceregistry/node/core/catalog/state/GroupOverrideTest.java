package io.serviceregistry.node.core.catalog.state;

import static io.serviceregistry.node.testkit.Fixtures.atEndpoint;
import static io.serviceregistry.node.testkit.Fixtures.inZone;
import static io.serviceregistry.node.testkit.Fixtures.key;
import static io.serviceregistry.node.testkit.Fixtures.metadata;
import static io.serviceregistry.node.testkit.Fixtures.override;
import static io.serviceregistry.node.testkit.Fixtures.register;
import static io.serviceregistry.node.testkit.Fixtures.service;
import static io.serviceregistry.node.testkit.Fixtures.spec;
import static io.serviceregistry.node.testkit.Fixtures.updateMetadata;
import static io.serviceregistry.node.testkit.Fixtures.zone;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.api.search.UnavailableService;
import io.serviceregistry.node.api.validation.InstanceGroupValidator;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.EffectiveStatus;
import io.serviceregistry.node.core.catalog.InstanceGroup;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.StoredSelector;
import io.serviceregistry.node.core.catalog.command.SetOverride;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupOverrideTest {
    private final StateMachineDriver registry = StateMachineDriver.startedAt(FeatureLevel.FIRST);

    @BeforeEach
    void raiseLevel() {
        registry.apply(new RaiseFeatureLevel(registry.term(), FeatureLevel.TRAFFIC_CONTROL));
    }

    @Test
    void aSelectorCoversLaterRegistrationsAndFollowsTheMetadata() {
        drain(new InstanceGroup("*", "", "", "", new StoredSelector("version=2")));
        registry.restart();
        registry.apply(register(spec("web/a").withMetadata(metadata("version", "2"))));
        assertThat(registry.status("web/a")).isEqualTo(EffectiveStatus.DRAINING);

        registry.apply(updateMetadata("web/a", 0, "version", "3"));
        assertThat(registry.status("web/a")).isEqualTo(EffectiveStatus.UP);
    }

    @ParameterizedTest
    @CsvSource({
        "10.0.0.7, http://10.0.0.7:80/a, DRAINING",
        "10.0.0.7, http://10.0.0.70:80, UP",
        "10.0.0.7, http://[::ffff:10.0.0.7], DRAINING",
        "DB.example., tcp://u:p@db.example:5?a@b, DRAINING",
        "fd00::7, http://[FD00:0:0:0:0:0:0:07]:80, DRAINING",
        "[fd00::7], http://[fd00::70], UP"
    })
    void aHostMatchesHoweverItIsWritten(String host, String uri, EffectiveStatus expected) {
        registry.apply(register(atEndpoint(uri, spec("web/a"))));
        drain(InstanceGroup.first("default", "", "1.1.1.1"));
        drain(InstanceGroupValidator.scope(new InstanceGroupValidator.Draft("", false, "", "", "", host, "")));

        assertThat(registry.status("web/a")).isEqualTo(expected);
    }

    @Test
    void ofTwoConditionalDrainsInOneEntryTheSecondIsRejected() {
        registry.apply(register(inZone("a", spec("web/a"))));
        registry.apply(register(inZone("b", spec("web/b"))));

        assertThat(registry.applyTogether(conditional("a"), conditional("b"), conditional("b", service("web"))))
                .containsExactly(
                        CommandOutcome.DONE,
                        new CommandOutcome.Rejected(RejectionReason.LAST_HEALTHY_INSTANCE, 1),
                        CommandOutcome.DONE);
        assertThat(registry.status("web/b")).isEqualTo(EffectiveStatus.UP);
    }

    @Test
    void onlyAServiceThatWasNotDrainedByNameIsReportedAsDrained() {
        Stream.of("a/1", "b/1", "c/1").forEach(path -> registry.apply(register(inZone("z", spec(path)))));
        drain(zone("z"));
        drain(OverrideScope.of(service("b")));
        drain(OverrideScope.of(key("c/1")));

        assertThat(UnavailableService.listIn(new CatalogView(registry.image()), 0))
                .map(each -> each.key().service() + ' ' + each.cause())
                .containsExactly("a DRAINED", "b MAINTENANCE", "c MAINTENANCE");
    }

    @Test
    void allNamespacesOmitTheRecordsOfConsulNodes() {
        InstanceKey node = InstanceKey.of("_consul.default", "_nodes", "h");
        registry.apply(register(inZone("a", InstanceSpec.builder(node).build())));
        drain(new InstanceGroup("*", "", "", "a", StoredSelector.ALL));

        assertThat(new CatalogView(registry.image()).find(node).orElseThrow().override())
                .isNull();
    }

    @Test
    void selectorsAreLimitedApartFromHosts() {
        IntFunction<InstanceGroup> tagged = i -> new InstanceGroup("default", "", "", "", new StoredSelector("t" + i));
        for (int i = 0; i < OverrideTable.MAX_SIMILAR_GROUPS; i++) {
            assertThat(drain(tagged.apply(i))).isEqualTo(CommandOutcome.DONE);
            assertThat(drain(InstanceGroup.first("default", "", "h" + i))).isEqualTo(CommandOutcome.DONE);
        }

        assertThat(drain(tagged.apply(99)))
                .isEqualTo(new CommandOutcome.Rejected(RejectionReason.TOO_MANY_OVERRIDES, 16));
    }

    private CommandOutcome drain(OverrideScope scope) {
        return registry.apply(override(scope, DeclaredInstanceStatus.DRAINING));
    }

    private static SetOverride conditional(String zone, ServiceKey... exceptions) {
        return new SetOverride(zone(zone), DeclaredInstanceStatus.DRAINING, "", "", 0, List.of(exceptions), true);
    }
}
