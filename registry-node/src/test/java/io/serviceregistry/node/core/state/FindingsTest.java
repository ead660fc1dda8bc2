package io.serviceregistry.node.core.state;

import static io.serviceregistry.node.core.model.CheckStatus.CRITICAL;
import static io.serviceregistry.node.core.model.CheckStatus.PASSING;
import static io.serviceregistry.node.testkit.Fixtures.check;
import static io.serviceregistry.node.testkit.Fixtures.probed;
import static io.serviceregistry.node.testkit.Fixtures.register;
import static io.serviceregistry.node.testkit.Fixtures.report;
import static io.serviceregistry.node.testkit.Fixtures.updateChecks;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.access.Identity;
import io.serviceregistry.node.core.command.Outcome;
import io.serviceregistry.node.core.command.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.Rejection;
import io.serviceregistry.node.core.command.ReportCheck;
import io.serviceregistry.node.core.command.SetClosed;
import io.serviceregistry.node.core.command.UpdateInstance;
import io.serviceregistry.node.core.model.Check;
import io.serviceregistry.node.core.model.Deed;
import io.serviceregistry.node.core.model.EffectiveStatus;
import io.serviceregistry.node.core.model.Endpoint;
import io.serviceregistry.node.core.model.FeatureLevel;
import io.serviceregistry.node.core.model.InstanceSpec;
import io.serviceregistry.node.core.model.LeaseRef;
import io.serviceregistry.node.core.model.Origin;
import io.serviceregistry.node.core.model.Probe;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.Gates;
import io.serviceregistry.node.testkit.LoggedRegistry;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which health check results and protocol-specific data survive updates and re-registration. */
class FindingsTest {
    private static final String I1 = "shop/i-1";
    private static final Probe PROBE = Fixtures.probe("/ready");
    private static final Check READY = probed("ready", CRITICAL, PROBE, 0);
    private static final Check AS_READ = probed("ready", CRITICAL, PROBE.withoutSecrets(), 0);
    private static final Origin ORIGIN = new Origin("eureka", "{}");

    private final LoggedRegistry registry = LoggedRegistry.started();

    @Test
    void belowItsLevelNothingNewIsKept() {
        raise(FeatureLevel.PROBES - 1);
        registry.register(register(spec(check("ready", PASSING))));
        registry.apply(updateChecks(I1, check("ready", CRITICAL)));
        assertThat(ready()).isEqualTo(check("ready", CRITICAL));
        assertThat(lastDeed().detail()).isEqualTo("checks");
        assertThat(registry.applyTogether(
                        register(spec(READY)),
                        register(spec().toBuilder().origin(ORIGIN).build()),
                        updateChecks(I1, READY),
                        updateOrigin(Origin.NONE),
                        report(I1, "ready", PASSING, "")))
                .containsOnly(new Outcome.Rejected(Rejection.FEATURE_LEVEL_TOO_LOW, FeatureLevel.PROBES));
    }

    @Test
    void aCheckOfALowerLevelIsDatedOnceItMayRemoveItsInstance() {
        registry.register(register(spec(check("ready", CRITICAL))));
        raise(FeatureLevel.PROBES);
        registry.apply(updateChecks(I1, check("ready", CRITICAL)));
        assertThat(registry.lastChanges()).isEmpty();
        registry.apply(updateChecks(I1, new Check("ready", CRITICAL, "", null, 1_000, Check.UNDATED)));
        assertThat(ready().sinceMillis()).isEqualTo(registry.timeMillis());
    }

    @Test
    void onlyAnotherStatusMovesTheDateAndTheSameResultMovesNothing() {
        Check found = foundPassing();
        registry.apply(report(I1, "ready", PASSING, found.output()));
        assertThat(registry.lastChanges()).isEmpty();
        registry.apply(report(I1, "ready", PASSING, "204"));
        assertThat(ready()).returns("204", Check::output).returns(found.sinceMillis(), Check::sinceMillis);
        registry.apply(report(I1, "ready", CRITICAL, "503"));
        assertThat(ready().sinceMillis()).isEqualTo(registry.timeMillis());
        assertThat(registry.status(I1)).isEqualTo(EffectiveStatus.DOWN);
        assertThat(lastDeed().detail()).isEqualTo("check ready PASSING to CRITICAL");
    }

    @Test
    void aRepeatedDefinitionKeepsWhatTheClusterFoundAndTheSecrets() {
        Check found = foundPassing();
        for (Check again : List.of(READY, AS_READ)) {
            registry.apply(updateChecks(I1, again));
            assertThat(registry.lastChanges()).isEmpty();
            registry.register(register(spec(again)));
            assertThat(ready()).isEqualTo(found);
        }
    }

    @Test
    void anotherProbeBeginsAnewAndResultsOfTheFormerAreRefused() {
        foundPassing();
        registry.apply(updateChecks(I1, probed("ready", CRITICAL, Fixtures.probe("/other"), 0)));
        assertThat(registry.applyTogether(
                        new ReportCheck(Fixtures.key(I1), 0, "ready", PASSING, "", PROBE),
                        report(I1, "none", PASSING, "")))
                .containsOnly(Outcome.rejected(Rejection.CHECK_NOT_FOUND));
        assertThat(ready().status()).isEqualTo(CRITICAL);
    }

    @Test
    void neitherFindingsNorSecretsFollowToAnotherAddress() {
        foundPassing();
        long formerLease = registry.instance(I1).instance().leaseId();
        InstanceSpec moved = spec(READY).toBuilder()
                .endpoints(List.of(new Endpoint("http", "http://other:1")))
                .build();
        assertThat(registry.apply(register(moved.withChecks(List.of(AS_READ)))))
                .isEqualTo(Outcome.rejected(Rejection.PROBE_REFUSED));
        LeaseRef lease = registry.register(register(moved));
        assertThat(registry.apply(new ReportCheck(moved.key(), formerLease, "ready", PASSING, "", PROBE)))
                .isEqualTo(new Outcome.Rejected(Rejection.LEASE_REPLACED, lease.id()));
        assertThat(ready().status()).isEqualTo(CRITICAL);
    }

    @Test
    void aClientThatKnowsNoProbesEndsOneOnlyByLeavingItsCheckOut() {
        Check found = foundPassing();
        registry.apply(updateChecks(I1, check("ready", CRITICAL), check("disk", PASSING)));
        assertThat(ready()).isEqualTo(found);
        registry.apply(updateChecks(I1, check("disk", PASSING)));
        assertThat(kept().checks()).extracting(Check::name).containsExactly("disk");
    }

    @Test
    void aClosedRegistryTakesReportsFromItsNodesAndNotFromStrangers() {
        foundPassing();
        registry.apply(new SetClosed(true));
        ReportCheck report = report(I1, "ready", CRITICAL, "");
        registry.apply(
                registry.nextHeader(registry.timeMillis()), List.of(Gates.by(Identity.anonymous("10.0.0.9"), report)));
        assertThat(ready().status()).isEqualTo(PASSING);
        registry.apply(report);
        assertThat(ready().status()).isEqualTo(CRITICAL);
        assertThat(lastDeed().caller()).isEmpty();
    }

    @Test
    void anOriginOutlivesUpdatesAndEndsWithItsRegistration() {
        foundPassing();
        registry.applyTogether(
                updateOrigin(ORIGIN), Fixtures.updateWeight(I1, 0, 7), report(I1, "ready", CRITICAL, ""));
        assertThat(kept().origin()).isEqualTo(ORIGIN);
        registry.register(I1);
        assertThat(kept().origin()).isEqualTo(Origin.NONE);
    }

    private Check foundPassing() {
        raise(FeatureLevel.PROBES);
        registry.register(register(spec(READY)));
        registry.apply(report(I1, "ready", PASSING, "200"));
        registry.advance(1_000);
        return ready();
    }

    private void raise(int level) {
        registry.apply(new RaiseFeatureLevel(registry.term(), level));
    }

    private InstanceSpec kept() {
        return registry.instance(I1).instance().spec();
    }

    private Check ready() {
        return kept().findCheck("ready").orElseThrow();
    }

    private Deed lastDeed() {
        return registry.image().history().lastEntry().getValue();
    }

    private static InstanceSpec spec(Check... checks) {
        return Fixtures.spec(I1).withChecks(List.of(checks));
    }

    private static UpdateInstance updateOrigin(Origin origin) {
        return new UpdateInstance(Fixtures.key(I1), 0, 0, null, null, null, 0, origin);
    }
}
