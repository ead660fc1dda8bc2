package io.serviceregistry.node.traffic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.serviceregistry.node.api.validation.WeightValidator;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.ServiceWeights;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.catalog.WeightOverride;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.catalog.command.SetWeightOverride;
import io.serviceregistry.node.testkit.Fixtures;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the weight that a {@link ShiftPreview} derives for version 2, and how it explains a missed share. */
class ShiftWeightsAndWarningsTest {
    private final VersionedCatalog catalog = new VersionedCatalog();

    @ParameterizedTest
    @CsvSource({"4, 1, 20, 100", "4, 2, 50, 200", "1, 1, 99, 9900", "1, 1, 0.1, 1", "1, 10, 0.01, 1"})
    void aReachableShareGetsTheSmallestWeightThatMeetsIt(int stable, int canaries, double percent, int weight) {
        register(stable, canaries);

        ShiftPreview preview = share(percent);

        assertThat(preview.override().weight()).isEqualTo(weight);
        assertThat(preview.percent()).isCloseTo(percent, withinPercentage(1));
        assertThat(preview.registered()).isEqualTo(canaries);
        assertThat(preview.warnings()).isEmpty();
    }

    @Test
    void aShareWithoutInstancesGetsTheWeightForItsFirstOneAndTakesNothingFromOthers() {
        register(4, 1);

        ShiftPreview empty = catalog.share("web", 3, 50);

        assertThat(empty.override().weight()).isEqualTo(500);
        assertThat(empty.warnings()).isEmpty();
        assertThat(share(20).percent()).isEqualTo(20);
    }

    @Test
    void aShareAllowsForTheOverriddenWeightsOfTheOtherInstances() {
        register(2, 1);
        setWeight("1-0", 700);

        assertThat(share(50).override().weight()).isEqualTo(800);
    }

    @Test
    void aCanaryWithoutAStableVersionGetsAllCalls() {
        register(0, 2);

        assertThat(share(20).override().weight()).isEqualTo(25);
        assertThat(share(0.1).override().share())
                .as("there are no weights to scale")
                .isEqualTo(new WeightOverride.Share(10, 1));
        assertThat(share(12.5).warnings())
                .containsExactly(
                        "The selected instances get 100% of the calls instead of 12.5%.",
                        "No other instance is healthy.");
    }

    @Test
    void aDrainOfTheSelectedInstancesIsNamedOnce() {
        register(1, 2);
        catalog.apply(Fixtures.override(OverrideScope.of(Fixtures.service("web")), DeclaredInstanceStatus.DOWN));

        ShiftPreview preview = share(5);

        assertThat(preview.warnings())
                .hasSize(3)
                .startsWith(
                        "The selected instances get 0% of the calls instead of 5%.", "No selected instance is healthy.")
                .last()
                .asString()
                .endsWith("default/web sets the status DOWN.");
        assertThat(preview.healthy().empties())
                .as("the service is empty already")
                .isFalse();
    }

    @Test
    void sharesThatLeaveNothingStillGiveTheOtherInstancesSomeCalls() {
        register(1, 1);
        catalog.register("web", 3, 1);
        catalog.share("web", 3, 50);

        assertThat(share(50).percent()).isCloseTo(49.5, withinPercentage(0.1));
        assertThat(share(50).warnings()).isEmpty();
        assertThat(share(80).warnings())
                .hasSize(2)
                .last()
                .asString()
                .endsWith("version=3 (share 50%) applies to other instances.");
    }

    @ParameterizedTest
    @CsvSource({"1, 30, 0.01", "1000, 1, 99.99"})
    void aShareThatNoWeightCanMeetSaysSo(int stable, int canaries, double percent) {
        register(stable, canaries);

        assertThat(share(percent).warnings())
                .hasSize(2)
                .endsWith("The weight would leave the range 1.." + ServiceWeights.MAX_WEIGHT + '.');
    }

    @Test
    void theWeightOfAnInstanceIsNamedIfItTakesPrecedence() {
        register(1, 2);
        setWeight("2-0", 700);

        assertThat(preview(null, StatusOverride.NEVER).warnings())
                .singleElement()
                .asString()
                .endsWith("2-0 (weight 700) takes precedence.");
        assertThat(share(5).warnings()).hasSize(2).last().asString().endsWith("2-0 (weight 700) takes precedence.");
    }

    @Test
    void aWeightThatTakesAnInstanceOutOfAShareSaysSo() {
        register(3, 2);
        share(5);

        assertThat(previewWeight("2-0").warnings())
                .singleElement()
                .asString()
                .contains("version=2 (share 5%) no longer applies");
        assertThat(previewWeight("1-0").warnings()).isEmpty();
    }

    @Test
    void atMostTenWarningsAreListed() {
        register(1, 12);
        IntStream.range(0, 12).forEach(i -> setWeight("2-" + i, 700));

        assertThat(share(5).warnings()).hasSize(10);
    }

    @Test
    void onlyARollbackWarnsThatItExpires() {
        register(1, 1);

        assertThat(preview(WeightValidator.share(0), 60_000).warnings())
                .singleElement()
                .asString()
                .endsWith("A rollback should never expire.");
        assertThat(preview(WeightValidator.share(0), StatusOverride.NEVER).warnings())
                .isEmpty();
        assertThat(preview(WeightValidator.share(50), 60_000).warnings()).isEmpty();
    }

    @Test
    void aRollbackOfTheOnlyVersionEmptiesTheService() {
        register(0, 2);

        assertThat(preview(WeightValidator.share(0), StatusOverride.NEVER)
                        .healthy()
                        .empties())
                .isTrue();
    }

    private void register(int stable, int canaries) {
        catalog.register("web", 1, stable);
        catalog.register("web", 2, canaries);
    }

    private void setWeight(String instanceId, int weight) {
        catalog.apply(
                new SetWeightOverride(new WeightScope(Fixtures.service("web"), instanceId, ""), weight, "", "", 0));
    }

    private ShiftPreview previewWeight(String instanceId) {
        WeightScope scope = new WeightScope(Fixtures.service("web"), instanceId, "");
        return ShiftPreview.of(catalog.view(), new WeightOverride(scope, 4, "", "", StatusOverride.NEVER, null, ""));
    }

    private ShiftPreview share(double percent) {
        return catalog.share("web", 2, percent);
    }

    private ShiftPreview preview(WeightOverride.Share share, long expiresAtMillis) {
        return ShiftPreview.of(
                catalog.view(),
                new WeightOverride(VersionedCatalog.scope("web", 2), 10, "", "", expiresAtMillis, share, ""));
    }
}
