package io.serviceregistry.node.checks;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.checks.Finding;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.command.RaiseFeatureLevel;
import io.serviceregistry.node.core.model.Check;
import io.serviceregistry.node.core.model.CheckStatus;
import io.serviceregistry.node.core.model.FeatureLevel;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.LoggedRegistry;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CheckIndexTest {
    private final LoggedRegistry registry = LoggedRegistry.started();
    private final CheckCounts counts = new CheckCounts();
    private final CheckIndex index = new CheckIndex(counts);

    @Test
    void anInstanceWithoutChecksWakesNobody() {
        registry.register("web/w1");
        assertThat(note()).isFalse();
    }

    @Test
    void aCheckRunsOnWhenItsStatusChanges() {
        registerProbed("web/w1");
        note();
        ProbedCheck check = catchUp().get(0);
        registry.apply(check.report(Finding.passing("connected")));
        note();
        assertThat(catchUp()).isEmpty();
        assertThat(counts.checks(CheckStatus.PASSING)).hasValue(1);
        assertThat(counts.checks(CheckStatus.CRITICAL)).hasValue(0);
        assertThat(index.find(check.key(), check.fingerprint())).contains(check);
        assertThat(index.find(check.key(), check.fingerprint() + 1)).isEmpty();
    }

    @Test
    void aSnapshotBringsAndTakesChecksThatNobodyToldOf() {
        registerProbed("web/w1");
        note();
        catchUp();
        registry.apply(Fixtures.deregister("web/w1", 0));
        registerProbed("web/w2");
        index.noteAll();
        assertThat(catchUp()).hasSize(2);
        assertThat(index.probed()).extracting(ProbedCheck::key).containsExactly(Fixtures.key("web/w2"));
    }

    private void registerProbed(String path) {
        registry.apply(new RaiseFeatureLevel(registry.term(), FeatureLevel.PROBES));
        registry.register(path);
        registry.apply(Fixtures.updateChecks(path, new Check("port", CheckStatus.CRITICAL, "", Probed.PROBE, 0, 0)));
    }

    private boolean note() {
        return index.note(List.of(new ChangeSet(registry.revision(), registry.timeMillis(), registry.lastChanges())));
    }

    private List<ProbedCheck> catchUp() {
        List<ProbedCheck> told = new ArrayList<>();
        index.catchUp(() -> new CatalogView(registry.image()), told::add);
        return told;
    }
}
