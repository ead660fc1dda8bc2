package io.serviceregistry.node.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.checks.ProbeResult;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.catalog.command.RegisterInstance.Condition;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HealthCheckIndexTest {
    private final StateMachineDriver registry = StateMachineDriver.started();
    private final HealthCheckCounters counts = new HealthCheckCounters();
    private final HealthCheckIndex index = new HealthCheckIndex(counts);
    private final List<InstanceKey> changed = new ArrayList<>();

    @Test
    void ignoresInstancesWithoutChecks() {
        registry.register("web/w1");
        assertThat(markChanges()).isFalse();
    }

    @Test
    void aCheckKeepsRunningIfItsStatusChanges() {
        registerProbed("web/w1");
        markChanges();
        HealthCheckDefinition check = refreshIndex().get(0);
        registry.apply(check.report(leaseId(check), ProbeResult.passing("connected")));
        markChanges();
        assertThat(refreshIndex()).isEmpty();
        assertThat(counts.checks(CheckStatus.PASSING)).hasValue(1);
        assertThat(counts.checks(CheckStatus.CRITICAL)).hasValue(0);
        assertThat(index.find(check.key(), check.fingerprint(leaseId(check)))).contains(check);
        assertThat(index.find(check.key(), check.fingerprint(leaseId(check)) + 1))
                .isEmpty();
    }

    @Test
    void aCheckKeepsRunningIfItsInstanceRegistersAgainAndReportsWithTheNewLease() {
        registerProbed("web/w1");
        markChanges();
        HealthCheckDefinition check = refreshIndex().get(0);
        long firstLease = leaseId(check);
        InstanceSpec spec = new CatalogView(registry.image())
                .find(check.key())
                .orElseThrow()
                .instance()
                .spec();

        registry.apply(new RegisterInstance(spec, Condition.NONE, 0));
        markChanges();
        assertThat(refreshIndex()).isEmpty();
        assertThat(leaseId(check)).isNotEqualTo(firstLease);
        assertThat(index.find(check.key(), check.fingerprint(leaseId(check)))).contains(check);
        registry.apply(check.report(leaseId(check), ProbeResult.passing("connected")));
        assertThat(check.findReplicated(new CatalogView(registry.image()))).contains(ProbeResult.passing("connected"));

        List<Endpoint> moved = List.of(new Endpoint("", "http://elsewhere"));
        registry.apply(new RegisterInstance(spec.toBuilder().endpoints(moved).build(), Condition.NONE, 0));
        markChanges();
        assertThat(refreshIndex()).hasSize(2);
        assertThat(check.findLeaseId(new CatalogView(registry.image()))).isEmpty();
    }

    @Test
    void aCheckStartsAnewIfItsInstanceWasRemovedInBetween() {
        registerProbed("web/w1");
        markChanges();
        HealthCheckDefinition check = refreshIndex().get(0);
        List<HealthCheckDefinition> removed = new ArrayList<>();

        index.remove(check.key(), removed::add);
        changed.add(check.key());

        assertThat(removed).containsExactly(check);
        assertThat(refreshIndex()).containsExactly(check);
        assertThat(counts.checks(CheckStatus.CRITICAL)).hasValue(1);
    }

    @Test
    void aFullRescanFindsAddedAndRemovedChecks() {
        registerProbed("web/w1");
        markChanges();
        refreshIndex();
        registry.apply(Fixtures.deregister("web/w1", 0));
        registerProbed("web/w2");
        index.keysToRebuild(new CatalogView(registry.image())).forEach(changed::add);
        assertThat(refreshIndex()).hasSize(2);
        assertThat(index.probed()).extracting(HealthCheckDefinition::key).containsExactly(Fixtures.key("web/w2"));
    }

    private void registerProbed(String path) {
        registry.register(path);
        registry.apply(Fixtures.updateChecks(
                path, new HealthCheck("port", CheckStatus.CRITICAL, "", HealthCheckFixtures.PROBE, 0, 0)));
    }

    private long leaseId(HealthCheckDefinition check) {
        return check.findLeaseId(new CatalogView(registry.image())).orElseThrow();
    }

    private boolean markChanges() {
        return changed.addAll(registry.lastChanges().stream()
                .filter(HealthCheckIndex::isAffectedBy)
                .map(InstanceChange::key)
                .toList());
    }

    private List<HealthCheckDefinition> refreshIndex() {
        List<HealthCheckDefinition> reported = new ArrayList<>();
        changed.forEach(key -> index.refresh(key, new CatalogView(registry.image()), reported::add));
        changed.clear();
        return reported;
    }
}
