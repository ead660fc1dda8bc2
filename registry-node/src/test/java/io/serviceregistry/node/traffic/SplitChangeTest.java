package io.serviceregistry.node.traffic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.serviceregistry.internal.TrafficRule;
import io.serviceregistry.node.api.validation.WeightValidator;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.InstanceGroup;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.StoredSelector;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.catalog.command.SetOverride;
import io.serviceregistry.node.core.catalog.command.ShiftTraffic;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.SeededProperty;
import io.serviceregistry.node.testkit.StateMachineDriver;
import io.serviceregistry.node.traffic.SplitChange.Group;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SplitChangeTest {
    private static final ServiceKey WEB = Fixtures.service("web");

    private StateMachineDriver registry = started();

    @Test
    void aPreviewEqualsWhatCallersSeeBeforeAndAfterTheCommand() {
        SeededProperty.check(getClass(), 100, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            registry = started();
            registerWithLosses(random);
            for (int step = 0; step < 6; step++) {
                List<InstanceSpec> before = called();
                List<SplitChange> splits = randomChange(random);
                correctShares();
                splits.forEach(split -> assertCameTrue(split, before));
            }
        });
    }

    @Test
    void aPreviewReportsAnOutageExactlyIfAConditionalDrainIsRejected() {
        SeededProperty.check(getClass(), 150, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            registry = started();
            registerWithLosses(random);
            randomChange(random);
            for (String zone : List.of("z0", "z1", "z2")) {
                var command = new SetOverride(
                        Fixtures.zone(zone), DeclaredInstanceStatus.DRAINING, "", "", 0, List.of(), true);
                DrainPreview preview = DrainPreview.of(view(), command.toOverride(0), service -> true);
                assertThat(preview.services().stream().anyMatch(HealthyChange::empties))
                        .isEqualTo(registry.apply(command) instanceof CommandOutcome.Rejected);
            }
        });
    }

    @Test
    void aDrainListsPromotedCanariesFirstAndOmitsUnaffectedServices() {
        for (String service : List.of("api", "web")) {
            register(service + "/old", "a", "1");
            register(service + "/new", "b", "2");
        }
        register("api/old2", "b", "1");
        register("elsewhere/new", "b", "2");
        register("plain/old", "a", "1");
        List.of("api", "web", "elsewhere").forEach(service -> shift(share(service, "version=2", 20)));

        assertThat(drain(Fixtures.zone("a")))
                .containsExactly(
                        new SplitChange(
                                WEB,
                                List.of(
                                        new Group("", "version=2", 20, 100, 20.0),
                                        new Group("", "version=1", 80, 0, null)),
                                0),
                        new SplitChange(
                                Fixtures.service("api"),
                                List.of(
                                        new Group("", "version=2", 20, 20, 20.0),
                                        new Group("", "version=1", 80, 80, null)),
                                0));
        assertThat(drain(Fixtures.zone("a"))).as("the same drain again").anyMatch(SplitChange::exceedsTarget);
    }

    @Test
    void stoppingTheOldVersionNamesTheOneThatGetsItsCalls() {
        register("web/old", "a", "1");
        register("web/new", "a", "2 beta");

        assertThat(shift(share("web", "version=1", 0)).groups())
                .containsExactly(
                        new Group("", "version=1", 50, 0, 0.0), new Group("", "version=\"2 beta\"", 50, 100, null));
    }

    @Test
    void aKeyWithManyValuesDoesNotDivideTheOtherInstances() {
        for (int i = 0; i < 10; i++) {
            register("web/" + i, "a", "v" + i);
        }
        assertThat(shift(share("web", "version=v0", 0)).groups())
                .map(Group::selector)
                .containsExactly("version=v0", "");
    }

    @Test
    void aCallerThatMayNotDiscoverLearnsNoMetadataAndNoWiderDrain() {
        register("web/old", "secret-zone", "secret-version");
        register("web/new", "b", "2");
        drain(Fixtures.zone("secret-zone"));
        var canary = share("web", "version=2", 5).appliedTo(null, 0);

        assertThat(ShiftPreview.of(view(), canary).toString()).contains("secret-zone", "secret-version");
        assertThat(ShiftPreview.of(view(), canary, Permissions.NONE).toString()).doesNotContain("secret");
    }

    @ParameterizedTest
    @CsvSource({"0.1, 1, 1.2", "5, 9.9, 10", "50, 74, 75", "75, 99, 100"})
    void onlyALargeExcessIsReported(double target, double tolerated, double reported) {
        assertThat(new Group("", "canary", 0, tolerated, target).exceedsTarget())
                .isFalse();
        assertThat(new Group("", "canary", 0, reported, target).exceedsTarget()).isTrue();
    }

    private void assertCameTrue(SplitChange split, List<InstanceSpec> before) {
        for (Group group : split.groups()) {
            assertThat(percentOf(split, group, before))
                    .as("before %s", split)
                    .isCloseTo(group.beforePercent(), within(1e-9));
            assertThat(percentOf(split, group, called()))
                    .as("after %s", split)
                    .isCloseTo(group.afterPercent(), within(1e-9));
        }
        assertThat(ExceededShare.listIn(view(), service -> true))
                .map(share -> share.scope().selector())
                .isEqualTo(split.groups().stream()
                        .filter(Group::exceedsTarget)
                        .map(Group::selector)
                        .toList());
    }

    private static double percentOf(SplitChange split, Group group, List<InstanceSpec> called) {
        double weight = called.stream()
                .filter(spec -> group.selector().isEmpty()
                        ? split.groups().stream().noneMatch(other -> selects(other, spec))
                        : selects(group, spec))
                .mapToLong(InstanceSpec::weight)
                .sum();
        return called.isEmpty()
                ? 0
                : 100 * weight / called.stream().mapToLong(InstanceSpec::weight).sum();
    }

    private static boolean selects(Group group, InstanceSpec spec) {
        return !group.selector().isEmpty() && new StoredSelector(group.selector()).matches(spec);
    }

    /** Lets none, some or most of the leases expire. The latter starts self-preservation. */
    private void registerWithLosses(SplittableRandom random) {
        int expiring = 5 * random.nextInt(3);
        for (int i = 0; i < 13; i++) {
            registry.apply(Fixtures.register(Fixtures.inZone(
                            "z" + random.nextInt(3), Fixtures.spec("web/" + i, i < expiring ? 5_000 : 600_000, 60_000))
                    .withWeight(1 + random.nextInt(200))
                    .withMetadata(Fixtures.metadata("version", "v" + random.nextInt(3)))));
        }
        registry.advance(10_000);
        registry.expireAll();
    }

    private List<SplitChange> randomChange(SplittableRandom random) {
        String selector = (random.nextInt(4) == 0 ? "zone=z" : "version=v") + random.nextInt(3);
        return switch (random.nextInt(8)) {
            case 0 -> drain(Fixtures.zone("z" + random.nextInt(3)));
            case 1 -> drain(new InstanceGroup("default", "web", "", "", new StoredSelector(selector)));
            case 2 ->
                List.of(shift(new ShiftTraffic(new WeightScope(WEB, "", selector), 7, null, null, "", null, false)));
            default ->
                List.of(shift(share(
                        "web", selector, List.of(0.0, 0.5, 5.0, 50.0, 100.0).get(random.nextInt(5)))));
        };
    }

    private List<SplitChange> drain(OverrideScope scope) {
        SetOverride command = Fixtures.override(scope, DeclaredInstanceStatus.DRAINING);
        DrainPreview preview = DrainPreview.of(view(), command.toOverride(0), service -> true);
        registry.apply(command);
        return preview.splits();
    }

    private SplitChange shift(ShiftTraffic command) {
        ShiftPreview preview = ShiftPreview.of(view(), command.appliedTo(null, 0));
        registry.apply(command.withWeightOf(preview.override()));
        return preview.split();
    }

    private static ShiftTraffic share(String service, String selector, double percent) {
        return new ShiftTraffic(
                new WeightScope(Fixtures.service(service), "", selector),
                0,
                WeightValidator.share(percent),
                null,
                "",
                null,
                false);
    }

    private void correctShares() {
        ShareCorrector corrector = new ShareCorrector(new ManualClock());
        corrector.beginTerm(registry.term(), this::view);
        corrector.dueCommands(view(), registry.timeMillis()).forEach(registry::apply);
    }

    private List<InstanceSpec> called() {
        List<InstanceView> offered =
                view().instancesOf(WEB).stream().filter(InstanceView::isOffered).toList();
        return TrafficRule.select(offered, InstanceView::preserved).stream()
                .map(each -> each.instance().spec())
                .toList();
    }

    private void register(String path, String zone, String version) {
        registry.apply(Fixtures.register(Fixtures.inZone(zone, Fixtures.spec(path))
                .withWeight(100)
                .withMetadata(Fixtures.metadata("version", version))));
    }

    private CatalogView view() {
        return new CatalogView(registry.image());
    }

    private static StateMachineDriver started() {
        StateMachineDriver driver = StateMachineDriver.started();
        return driver;
    }
}
