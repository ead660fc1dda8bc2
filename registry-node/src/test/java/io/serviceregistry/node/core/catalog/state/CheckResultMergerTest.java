package io.serviceregistry.node.core.catalog.state;

import static io.serviceregistry.node.core.catalog.CheckStatus.CRITICAL;
import static io.serviceregistry.node.core.catalog.CheckStatus.PASSING;
import static io.serviceregistry.node.testkit.Fixtures.check;
import static io.serviceregistry.node.testkit.Fixtures.probed;
import static io.serviceregistry.node.testkit.Fixtures.register;
import static io.serviceregistry.node.testkit.Fixtures.report;
import static io.serviceregistry.node.testkit.Fixtures.updateChecks;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.catalog.ChangeHistoryRecord;
import io.serviceregistry.node.core.catalog.EffectiveStatus;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.ProbeSpec;
import io.serviceregistry.node.core.catalog.ProtocolSpecificData;
import io.serviceregistry.node.core.catalog.command.ReportCheck;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.lease.LeaseExpiryCandidate;
import io.serviceregistry.node.core.permission.CallerIdentity;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which health check results and protocol-specific data survive updates and re-registration. */
class CheckResultMergerTest {
    private static final String I1 = "shop/i-1";
    private static final ProbeSpec PROBE = Fixtures.probe("/ready");
    private static final ProbeSpec RETIMED = PROBE.withTimingOf(
            new ProbeSpec(PROBE.kind(), "", "", "", PROBE.headers(), List.of(), "", false, 77_000, 7_000, 7, 8));
    private static final HealthCheck READY = probed("ready", CRITICAL, PROBE, 0);
    private static final HealthCheck REDACTED_READY = probed("ready", CRITICAL, PROBE.withoutSecrets(), 0);
    private static final ProtocolSpecificData ORIGIN = new ProtocolSpecificData("eureka", "{}");

    private final StateMachineDriver registry = StateMachineDriver.startedAt(FeatureLevel.FIRST);

    @Test
    void probesAndOriginsAreRejectedBelowTheirFeatureLevel() {
        raise(FeatureLevel.PROBES - 1);
        registry.register(register(spec(check("ready", PASSING))));
        registry.apply(updateChecks(I1, check("ready", CRITICAL)));
        assertThat(ready()).isEqualTo(check("ready", CRITICAL));
        assertThat(lastHistoryRecord().detail()).isEqualTo("checks");
        assertThat(registry.applyTogether(
                        register(spec(READY)),
                        register(spec().toBuilder().origin(ORIGIN).build()),
                        updateChecks(I1, READY),
                        updateOrigin(ProtocolSpecificData.NONE),
                        report(I1, "ready", PASSING, "")))
                .containsOnly(new CommandOutcome.Rejected(RejectionReason.FEATURE_LEVEL_TOO_LOW, FeatureLevel.PROBES));
    }

    @Test
    void aLegacyCheckGetsATimestampOnceItCanRemoveItsInstance() {
        registry.register(register(spec(check("ready", CRITICAL))));
        raise(FeatureLevel.PROBES);
        registry.apply(updateChecks(I1, check("ready", CRITICAL)));
        assertThat(registry.lastChanges()).isEmpty();
        registry.apply(updateChecks(I1, new HealthCheck("ready", CRITICAL, "", null, 1_000, HealthCheck.NO_TIMESTAMP)));
        assertThat(ready().sinceMillis()).isEqualTo(registry.timeMillis());
    }

    @Test
    void onlyAStatusChangeUpdatesTheTimestamp() {
        HealthCheck found = registerPassingCheck();
        registry.apply(report(I1, "ready", PASSING, found.output()));
        assertThat(registry.lastChanges()).isEmpty();
        registry.apply(report(I1, "ready", PASSING, "204"));
        assertThat(ready()).returns("204", HealthCheck::output).returns(found.sinceMillis(), HealthCheck::sinceMillis);
        registry.apply(report(I1, "ready", CRITICAL, "503"));
        assertThat(ready().sinceMillis()).isEqualTo(registry.timeMillis());
        assertThat(registry.status(I1)).isEqualTo(EffectiveStatus.DOWN);
        assertThat(lastHistoryRecord().detail()).isEqualTo("check ready PASSING to CRITICAL");
    }

    @Test
    void anUnchangedDefinitionKeepsTheResultAndTheSecrets() {
        HealthCheck found = registerPassingCheck();
        for (HealthCheck again : List.of(READY, REDACTED_READY)) {
            registry.apply(updateChecks(I1, again));
            assertThat(registry.lastChanges()).isEmpty();
            registry.register(register(spec(again)));
            assertThat(ready()).isEqualTo(found);
        }
    }

    @Test
    void aChangeOfTimingKeepsTheResultAndTheSecrets() {
        HealthCheck found = registerPassingCheck();
        raise(FeatureLevel.RETIMED_CHECKS);

        registry.apply(updateChecks(I1, probed("ready", CRITICAL, RETIMED.withoutSecrets(), 0)));
        assertThat(ready()).isEqualTo(new HealthCheck("ready", PASSING, "200", RETIMED, 0, found.sinceMillis()));
        registry.register(register(spec(READY)));
        assertThat(ready()).isEqualTo(found);

        registry.apply(updateChecks(I1, probed("ready", CRITICAL, RETIMED.withHeaderValues("other"), 0)));
        assertThat(ready().status()).isEqualTo(CRITICAL);
        registry.apply(updateChecks(I1, probed("ready", PASSING, PROBE.withoutSecrets(), 0)));
        assertThat(ready().status()).isEqualTo(CRITICAL);
    }

    @Test
    void aChangeOfTimingResetsTheCheckBelowItsFeatureLevel() {
        registerPassingCheck();
        raise(FeatureLevel.RETIMED_CHECKS - 1);

        assertThat(registry.apply(updateChecks(I1, probed("ready", CRITICAL, RETIMED.withoutSecrets(), 0))))
                .isEqualTo(CommandOutcome.rejected(RejectionReason.PROBE_REFUSED));
        registry.apply(updateChecks(I1, probed("ready", CRITICAL, RETIMED, 0)));
        assertThat(ready().status()).isEqualTo(CRITICAL);
    }

    @Test
    void aChangedProbeResetsTheCheckAndRejectsOldResults() {
        registerPassingCheck();
        registry.apply(updateChecks(I1, probed("ready", CRITICAL, Fixtures.probe("/other"), 0)));
        assertThat(registry.applyTogether(
                        new ReportCheck(Fixtures.key(I1), 0, "ready", PASSING, "", PROBE),
                        report(I1, "none", PASSING, "")))
                .containsOnly(CommandOutcome.rejected(RejectionReason.CHECK_NOT_FOUND));
        assertThat(ready().status()).isEqualTo(CRITICAL);
    }

    @Test
    void resultsAndSecretsAreNotCarriedOverToANewAddress() {
        registerPassingCheck();
        long previousLease = registry.instance(I1).instance().leaseId();
        InstanceSpec moved = spec(READY).toBuilder()
                .endpoints(List.of(new Endpoint("http", "http://other:1")))
                .build();
        assertThat(registry.apply(register(moved.withChecks(List.of(REDACTED_READY)))))
                .isEqualTo(CommandOutcome.rejected(RejectionReason.PROBE_REFUSED));
        LeaseExpiryCandidate lease = registry.register(register(moved));
        assertThat(registry.apply(new ReportCheck(moved.key(), previousLease, "ready", PASSING, "", PROBE)))
                .isEqualTo(new CommandOutcome.Rejected(RejectionReason.LEASE_REPLACED, lease.id()));
        assertThat(ready().status()).isEqualTo(CRITICAL);
    }

    @Test
    void aClientWithoutProbeSupportRemovesAProbeOnlyByOmittingItsCheck() {
        HealthCheck found = registerPassingCheck();
        registry.apply(updateChecks(I1, check("ready", CRITICAL), check("disk", PASSING)));
        assertThat(ready()).isEqualTo(found);
        registry.apply(updateChecks(I1, check("disk", PASSING)));
        assertThat(storedSpec().checks()).extracting(HealthCheck::name).containsExactly("disk");
    }

    @Test
    void accessControlAcceptsReportsFromNodesButNotFromAnonymousCallers() {
        registerPassingCheck();
        registry.apply(new SetClosed(true));
        ReportCheck report = report(I1, "ready", CRITICAL, "");
        registry.apply(
                registry.nextHeader(registry.timeMillis()),
                List.of(AuthFixtures.by(CallerIdentity.anonymous("10.0.0.9"), report)));
        assertThat(ready().status()).isEqualTo(PASSING);
        registry.apply(report);
        assertThat(ready().status()).isEqualTo(CRITICAL);
        assertThat(lastHistoryRecord().caller()).isEmpty();
    }

    @Test
    void anOriginSurvivesUpdatesButNotReregistration() {
        registerPassingCheck();
        registry.applyTogether(
                updateOrigin(ORIGIN), Fixtures.updateWeight(I1, 0, 7), report(I1, "ready", CRITICAL, ""));
        assertThat(storedSpec().origin()).isEqualTo(ORIGIN);
        registry.register(I1);
        assertThat(storedSpec().origin()).isEqualTo(ProtocolSpecificData.NONE);
    }

    private HealthCheck registerPassingCheck() {
        raise(FeatureLevel.PROBES);
        registry.register(register(spec(READY)));
        registry.apply(report(I1, "ready", PASSING, "200"));
        registry.advance(1_000);
        return ready();
    }

    private void raise(int level) {
        registry.apply(new RaiseFeatureLevel(registry.term(), level));
    }

    private InstanceSpec storedSpec() {
        return registry.instance(I1).instance().spec();
    }

    private HealthCheck ready() {
        return storedSpec().findCheck("ready").orElseThrow();
    }

    private ChangeHistoryRecord lastHistoryRecord() {
        return registry.image().history().lastEntry().getValue();
    }

    private static InstanceSpec spec(HealthCheck... checks) {
        return Fixtures.spec(I1).withChecks(List.of(checks));
    }

    private static UpdateInstance updateOrigin(ProtocolSpecificData origin) {
        return new UpdateInstance(Fixtures.key(I1), 0, 0, null, null, null, 0, origin);
    }
}
