package io.serviceregistry.node.traffic;

import static io.serviceregistry.node.testkit.Fixtures.atEndpoint;
import static io.serviceregistry.node.testkit.Fixtures.check;
import static io.serviceregistry.node.testkit.Fixtures.inZone;
import static io.serviceregistry.node.testkit.Fixtures.override;
import static io.serviceregistry.node.testkit.Fixtures.probe;
import static io.serviceregistry.node.testkit.Fixtures.probed;
import static io.serviceregistry.node.testkit.Fixtures.register;
import static io.serviceregistry.node.testkit.Fixtures.service;
import static io.serviceregistry.node.testkit.Fixtures.spec;
import static io.serviceregistry.node.testkit.Fixtures.updateChecks;
import static io.serviceregistry.node.testkit.Fixtures.updateStatus;
import static io.serviceregistry.node.testkit.Fixtures.zone;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.internal.TrafficRule;
import io.serviceregistry.node.api.validation.WeightValidator;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.InstanceGroup;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.StoredSelector;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.catalog.command.ShiftTraffic;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.lease.LeaseExpiryCandidate;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.RandomCatalogViews;
import io.serviceregistry.node.testkit.SeededProperty;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.List;
import org.junit.jupiter.api.Test;

class ExclusionReportTest {
    private final StateMachineDriver registry = StateMachineDriver.started();

    @Test
    void exactlyTheInstancesThatCallersSkipHaveACause() {
        SeededProperty.check(
                ExclusionReportTest.class,
                20,
                seed -> RandomCatalogViews.forEach(
                        seed,
                        view -> view.image().services().keySet().forEach(service -> assertExplained(view, service))));
    }

    @Test
    void theCauseOfTheShownStatusComesFirstAndMaskedOnesFollow() {
        LeaseExpiryCandidate lease = registry.register(register(inZone("z", spec("web/a"))));
        registry.apply(updateStatus("web/a", 0, DeclaredInstanceStatus.STARTING));
        registry.apply(updateChecks("web/a", check("db", CheckStatus.CRITICAL), check("disk", CheckStatus.WARNING)));
        registry.apply(override("web/a", DeclaredInstanceStatus.DRAINING));
        registry.apply(override(zone("z"), DeclaredInstanceStatus.OUT_OF_SERVICE));
        registry.register(register(spec("web/b", 900_000, 0)));
        share("a", 0);
        share("b", 100);
        registry.advance(Fixtures.TTL_MILLIS);
        registry.expire(lease);

        assertThat(commands("a"))
                .containsExactly(
                        "registryctl renew web a -n default",
                        "registryctl update web a -n default --report-check 'db=passing'",
                        "registryctl undrain -n default --zone z",
                        "registryctl undrain web a -n default",
                        "registryctl weight clear web a -n default",
                        "registryctl weight clear web b -n default",
                        "registryctl update web a -n default --status UP");
        assertThat(report("b").groups()).isEmpty();
    }

    @Test
    void aRetainedInstanceHasACauseOnlyWhileOthersTakeItsCalls() {
        List<LeaseExpiryCandidate> leases = registry.registerMany("web", 8, Fixtures.TTL_MILLIS, 60_000);
        registry.advance(Fixtures.TTL_MILLIS);
        registry.expireAll();
        assertThat(registry.holds("web")).isTrue();
        assertThat(report("").groups()).isEmpty();

        registry.renew(leases.get(0), leases.get(1));
        assertThat(report("").affected()).isEqualTo(6);
        assertThat(commands(""))
                .startsWith("registryctl hold release web -n default")
                .hasSize(7);
    }

    @Test
    void aProbedCheckHasNoCommand() {
        registry.register(register(atEndpoint("http://10.0.0.1", spec("web/a"))));
        registry.apply(updateChecks("web/a", probed("ready", CheckStatus.CRITICAL, probe("/"), 0)));

        assertThat(report("a").groups().get(0).description().summary()).contains("probe", "ready");
        assertThat(commands("a")).isEmpty();
    }

    @Test
    void aLargeReportIsCutOffAndKeepsTheWidestCause() {
        int size = ExclusionReport.MAX_GROUPS + 10;
        for (int i = 0; i < size; i++) {
            registry.register("web/a" + i);
            registry.apply(override("web/a" + i, DeclaredInstanceStatus.DRAINING));
            registry.register(register(inZone("z", spec("web/z" + i))));
        }
        registry.apply(override(zone("z"), DeclaredInstanceStatus.DRAINING));

        ExclusionReport report = report("");
        assertThat(report.affected()).isEqualTo(2 * size);
        assertThat(report.omitted()).isEqualTo(11);
        assertThat(report.groups().get(0).affected()).isEqualTo(size);
        assertThat(report.groups().get(0).instanceIds()).hasSize(ExclusionReport.MAX_EXAMPLES);
        assertThat(report.groups().get(0).commands()).containsExactly("registryctl undrain -n default --zone z");
    }

    @Test
    void onlyTheReportOfOneInstanceListsAllItsDrains() {
        registry.register("web/a");
        registry.register("web/b");
        for (int i = 0; i < 6; i++) {
            registry.apply(override(
                    new InstanceGroup("default", "web", "", "", new StoredSelector("!t" + i)),
                    DeclaredInstanceStatus.DRAINING));
        }

        assertThat(commands("")).hasSize(ExclusionReport.MAX_OVERRIDES_PER_INSTANCE);
        assertThat(commands("a")).hasSize(6);
    }

    private static void assertExplained(CatalogView view, ServiceKey service) {
        List<InstanceView> all = view.instancesOf(service);
        List<InstanceView> called =
                TrafficRule.select(all.stream().filter(InstanceView::isOffered).toList(), InstanceView::preserved);
        for (InstanceView each : all) {
            ExclusionReport report =
                    ExclusionReport.of(view, service, each.instance().key().instanceId(), spec -> true, scope -> true);
            assertThat(report.groups().stream().allMatch(group -> group.cause().kind() == ExclusionCause.Kind.WEIGHT))
                    .as("gets calls: %s", each)
                    .isEqualTo(called.contains(each));
        }
    }

    private void share(String id, double percent) {
        registry.apply(new ShiftTraffic(
                new WeightScope(service("web"), id, ""), 0, WeightValidator.share(percent), null, "", null, false));
    }

    private List<String> commands(String id) {
        return report(id).groups().stream()
                .flatMap(group -> group.commands().stream())
                .toList();
    }

    private ExclusionReport report(String id) {
        return ExclusionReport.of(new CatalogView(registry.image()), service("web"), id, spec -> true, scope -> true);
    }
}
