package io.serviceregistry.node.traffic;

import static io.serviceregistry.node.testkit.Fixtures.deregister;
import static io.serviceregistry.node.testkit.Fixtures.metadata;
import static io.serviceregistry.node.testkit.Fixtures.override;
import static io.serviceregistry.node.testkit.Fixtures.register;
import static io.serviceregistry.node.testkit.Fixtures.service;
import static io.serviceregistry.node.testkit.Fixtures.spec;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.serviceregistry.node.api.validation.WeightValidator;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.catalog.command.SetOverride;
import io.serviceregistry.node.core.catalog.command.SetWeightOverride;
import io.serviceregistry.node.core.catalog.command.ShiftTraffic;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ShareCorrectorTest {
    private final StateMachineDriver registry = StateMachineDriver.started();
    private final ManualClock clock = new ManualClock();
    private final ShareCorrector corrector = new ShareCorrector(clock);

    @BeforeEach
    void lead() {
        corrector.beginTerm(registry.term(), this::view);
    }

    @ParameterizedTest
    @ValueSource(doubles = {0.1, 5, 50, 80})
    void twoSharesStayWithinATenthWhileAllVersionsScale(double percent) {
        share("2", percent);
        share("3", 10);
        SplittableRandom random = new SplittableRandom(1);
        for (int round = 0; round < 30; round++) {
            Stream.of("1", "2", "3").forEach(version -> scale(version, 1 + random.nextInt(12)));
            correct();

            assertThat(percentOf("2")).isCloseTo(percent, withinPercentage(10));
            assertThat(percentOf("3")).isCloseTo(10, withinPercentage(10));
            assertThat(correct()).as("further corrections").isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(doubles = {5, 50, 90})
    void aShareStaysWithinATenthDuringARolloutAndItsRollback(double percent) {
        scale("1", 149);
        scale("2", 1);
        share("2", percent);
        IntStream.concat(IntStream.range(2, 150), IntStream.range(1, 149).map(i -> 149 - i))
                .forEach(upgraded -> {
                    scale("2", upgraded);
                    scale("1", 150 - upgraded);
                    correct();

                    assertThat(percentOf("2"))
                            .as("with %s instances", upgraded)
                            .isCloseTo(percent, withinPercentage(10));
                    assertThat(percentOf("1")).isCloseTo(100 - percent, withinPercentage(10));
                    assertThat(correct()).as("further corrections").isEmpty();
                });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lateInARolloutOnlyTheRemainingInstancesAreCorrected(boolean bothHaveShares) {
        scale("1", 100);
        scale("2", 400);
        if (bothHaveShares) {
            share("1", 50);
        }
        share("2", 50);
        correct();
        List<InstanceChange> rewritten = new ArrayList<>();

        for (int upgraded = 401; upgraded <= 440; upgraded++) {
            scale("2", upgraded);
            scale("1", 500 - upgraded);
            clock.advance(ShareCorrector.INTERVAL);
            for (Command correction : corrector.dueCommands(view(), registry.timeMillis())) {
                registry.apply(correction);
                rewritten.addAll(registry.lastChanges());
            }
            assertThat(percentOf("2")).isCloseTo(50, withinPercentage(10));
        }

        assertThat(rewritten)
                .hasSizeBetween(1, 9 * 40)
                .allMatch(change -> change.key().instanceId().startsWith("1-"));
    }

    @Test
    void aShareIsMetIfTheOtherInstancesDeclareHighWeights() {
        registry.apply(register(spec("web/1-0").withWeight(500_000)));
        scale("2", 50);
        share("2", 50);
        scale("2", 80);
        correct();

        assertThat(percentOf("2")).isCloseTo(50, withinPercentage(10));
    }

    @Test
    void oneRegistrationInALargeServiceChangesNoOtherInstance() {
        scale("1", 100);
        scale("2", 5);
        share("2", 5);
        scale("1", 101);

        assertThat(registry.lastChanges()).hasSize(1);
        assertThat(correct()).isEmpty();
        assertThat(registry.instance("web/1-0").instance().overriddenWeight()).isNull();
    }

    @Test
    void aServiceIsCorrectedAtMostOnceInAnInterval() {
        share("2", 50);
        scale("1", 2);
        assertThat(correct()).hasSize(1);
        scale("1", 4);
        clock.advance(ShareCorrector.INTERVAL.dividedBy(2));

        assertThat(corrector.dueCommands(view(), 0)).isEmpty();
        assertThat(correct()).hasSize(1);
    }

    @Test
    void theOldVersionServesWhileTheOneWithAllCallsHasNoInstance() {
        scale("1", 2);
        share("2", 100);
        assertThat(percentOf("1")).isEqualTo(100);
        scale("2", 1);
        assertThat(percentOf("2")).isEqualTo(100);
        var drain = new SetOverride(
                OverrideScope.of(Fixtures.key("web/2-0")), DeclaredInstanceStatus.DRAINING, "", "", 0, List.of(), true);
        assertThat(DrainPreview.of(view(), drain.toOverride(0), service -> true).services())
                .isEmpty();

        assertThat(registry.apply(drain)).isEqualTo(CommandOutcome.DONE);
        assertThat(registry.lastChanges()).as("the changes of one revision").hasSize(3);
        assertThat(percentOf("1")).isEqualTo(100);
    }

    @Test
    void aRollbackWinsOverALateCorrectionAndAnInstancesOwnWeight() {
        share("2", 50);
        scale("1", 1);
        scale("2", 1);
        registry.apply(new SetWeightOverride(new WeightScope(service("web"), "2-0", ""), 100, "", "", 0));
        List<Command> late = correct();
        share("2", 0);
        late.forEach(registry::apply);
        registry.restart();
        scale("2", 3);

        assertThat(late).hasSize(1);
        assertThat(percentOf("1")).isEqualTo(100);
    }

    @Test
    void selfPreservationKeepsTheShares() {
        scale("1", 10);
        scale("2", 20);
        share("2", 5);
        registry.advance(Fixtures.TTL_MILLIS * 2);
        registry.expireAll();

        assertThat(registry.holds("web")).isTrue();
        assertThat(correct()).isEmpty();
    }

    @Test
    void aMissedShareNamesTheOverrideThatPreventsIt() {
        Stream.of("1", "2", "3").forEach(version -> scale(version, 1));
        assertThat(share("2", 100).warnings()).isEmpty();
        assertThat(share("3", 5).warnings()).as("the next canary").isEmpty();
        assertThat(share("3", 100).warnings()).anyMatch(line -> line.contains("version=2 (share 100%)"));
        registry.apply(override("web/3-0", DeclaredInstanceStatus.DOWN));
        assertThat(share("3", 5).warnings()).anyMatch(line -> line.contains("default/web/3-0 sets the status DOWN"));
    }

    private ShiftPreview share(String version, double percent) {
        ShiftTraffic command = new ShiftTraffic(
                new WeightScope(service("web"), "", "version=" + version),
                0,
                WeightValidator.share(percent),
                null,
                "",
                null,
                true);
        ShiftPreview preview = ShiftPreview.of(view(), command.appliedTo(null, 0));
        assertThat(registry.apply(command.withWeightOf(preview.override()))).isEqualTo(CommandOutcome.DONE);
        return preview;
    }

    private void scale(String version, int count) {
        String prefix = "web/" + version + '-';
        for (int i = count; registry.find(prefix + i) != null; i++) {
            registry.apply(deregister(prefix + i, 0));
        }
        for (int i = 0; i < count; i++) {
            if (registry.find(prefix + i) == null) {
                registry.apply(register(spec(prefix + i).withWeight(100).withMetadata(metadata("version", version))));
            }
        }
    }

    private List<Command> correct() {
        clock.advance(ShareCorrector.INTERVAL);
        List<Command> commands = corrector.dueCommands(view(), registry.timeMillis());
        commands.forEach(registry::apply);
        return commands;
    }

    private double percentOf(String version) {
        return 100.0 * weightOf(version + '-') / weightOf("");
    }

    private long weightOf(String idPrefix) {
        return view().instancesOf(service("web")).stream()
                .filter(each ->
                        each.isOffered() && each.instance().key().instanceId().startsWith(idPrefix))
                .mapToLong(each -> each.instance().spec().weight())
                .sum();
    }

    private CatalogView view() {
        return new CatalogView(registry.image());
    }
}
