package io.serviceregistry.node.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.WeightOverride;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.catalog.command.CorrectShare;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.testkit.ManualClock;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests when the {@link ShareCorrector} proposes. No proposal is applied, as if each were lost. */
class ShareCorrectionScheduleTest {
    private final VersionedCatalog catalog = new VersionedCatalog();
    private final ManualClock clock = new ManualClock();
    private final ShareCorrector corrector = new ShareCorrector(clock);

    @BeforeEach
    void lead() {
        corrector.beginTerm(1, catalog::view);
    }

    @Test
    void aLostCorrectionIsProposedAgain() {
        outdateShareOf("web", 4);

        List<Command> lost = dueAfter(Duration.ZERO);

        assertThat(lost).hasSize(1);
        assertThat(dueAfter(ShareCorrector.INTERVAL)).isEqualTo(lost);
    }

    @Test
    void aShareThatChangesNoInstanceIsCorrectedToo() {
        catalog.register("web", 1, 4);
        WeightOverride right = catalog.share("web", 2, 50).override();
        assertThat(dueAfter(Duration.ZERO)).isEmpty();

        catalog.apply(new CorrectShare(1, right.scope(), 7, right.share()));

        assertThat(dueAfter(ShareCorrector.INTERVAL))
                .containsExactly(new CorrectShare(1, right.scope(), 400, right.share()));
    }

    @Test
    void aNewTermCorrectsAtOnceAndInItsOwnName() {
        WeightOverride share = outdateShareOf("web", 4);
        dueAfter(Duration.ZERO);

        corrector.endTerm();
        corrector.beginTerm(3, catalog::view);

        assertThat(dueAfter(Duration.ZERO)).containsExactly(new CorrectShare(3, share.scope(), 400, share.share()));
    }

    @Test
    void aLargeServiceGetsACallOfItsOwnAndALongerInterval() {
        WeightScope large = outdateShareOf("large", 5_100).scope();
        WeightScope small = outdateShareOf("small", 4).scope();

        assertThat(scopesAfter(Duration.ZERO)).containsExactly(large);
        assertThat(scopesAfter(Duration.ZERO)).containsExactly(small);
        assertThat(scopesAfter(ShareCorrector.INTERVAL)).containsExactly(small);
        assertThat(scopesAfter(ShareCorrector.INTERVAL)).containsExactly(large);
    }

    private WeightOverride outdateShareOf(String service, int instances) {
        WeightOverride share = catalog.share(service, 2, 50).override();
        catalog.register(service, 1, instances);
        return share;
    }

    private List<WeightScope> scopesAfter(Duration time) {
        return dueAfter(time).stream()
                .map(command -> ((CorrectShare) command).scope())
                .toList();
    }

    private List<Command> dueAfter(Duration time) {
        clock.advance(time);
        return corrector.dueCommands(catalog.view(), 0);
    }
}
