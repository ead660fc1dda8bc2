package io.serviceregistry.node.core.access.state;

import static io.serviceregistry.node.testkit.AuthFixtures.ADDRESS;
import static io.serviceregistry.node.testkit.AuthFixtures.by;
import static io.serviceregistry.node.testkit.AuthFixtures.byOperator;
import static io.serviceregistry.node.testkit.AuthFixtures.grant;
import static io.serviceregistry.node.testkit.AuthFixtures.hash;
import static io.serviceregistry.node.testkit.AuthFixtures.rule;
import static io.serviceregistry.node.testkit.AuthFixtures.tokenIdentity;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.access.AccessPolicy;
import io.serviceregistry.node.core.access.Grant;
import io.serviceregistry.node.core.access.RevokeGrant;
import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.access.SetGrant;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.command.DeregisterInstance;
import io.serviceregistry.node.core.catalog.command.ReleaseHold;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.common.ClusterSettings;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.kernel.ApplyContext;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.CallerIdentity;
import io.serviceregistry.node.core.quota.QuotaImage;
import io.serviceregistry.node.core.quota.state.QuotaDomain;
import io.serviceregistry.node.core.state.BackupRestorer;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that writes are authorized when they are applied. */
class AccessDomainTest {
    private static final CommandOutcome DENIED = CommandOutcome.rejected(RejectionReason.PERMISSION_DENIED);
    private static final CommandOutcome UNKNOWN = CommandOutcome.rejected(RejectionReason.UNAUTHENTICATED);
    private static final Command REGISTER = Fixtures.register("payments/i-1");

    private final StateMachineDriver registry = StateMachineDriver.startedAt(FeatureLevel.FIRST);

    @BeforeEach
    void enforceAccessControl() {
        registry.apply(new RaiseFeatureLevel(registry.term(), FeatureLevel.ACCESS_CONTROL));
        registry.apply(new SetClosed(true));
        apply(byOperator(grant("pay", rule(AccessVerb.REGISTER, "payments"))));
    }

    @Test
    void aTokenChangesItsServiceAndNoOther() {
        apply(byOperator(Fixtures.register("orders/i-1")));

        assertThat(apply(by(tokenIdentity("pay"), REGISTER))).isInstanceOf(CommandOutcome.Registered.class);
        assertThat(List.of(
                        Fixtures.register("payments2/i-1"),
                        new DeregisterInstance(Fixtures.key("orders/i-1"), 0),
                        new UpdateInstance(
                                Fixtures.key("orders/i-1"), 0, 0, DeclaredInstanceStatus.DOWN, null, null, 0),
                        new ReleaseHold(Fixtures.service("payments")),
                        grant("pay", AccessRule.EVERYTHING),
                        new SetClosed(false)))
                .allSatisfy(command ->
                        assertThat(apply(by(tokenIdentity("pay"), command))).isEqualTo(DENIED));
    }

    @Test
    void aCommandWithoutACallerIsAnonymous() {
        assertThat(registry.applyTogether(REGISTER, new SetClosed(false), grant("mine")))
                .containsOnly(DENIED);
    }

    @Test
    void aRevokedTokenStaysInvalidIfItsNameIsReused() {
        apply(byOperator(new SetGrant("anonymous", List.of(AccessRule.EVERYTHING), null, null, "")));
        apply(byOperator(new RevokeGrant("token:pay")));
        assertThat(apply(by(tokenIdentity("pay"), REGISTER))).isEqualTo(UNKNOWN);

        apply(byOperator(new SetGrant("token:pay", List.of(AccessRule.EVERYTHING), null, null, hash("other"))));
        assertThat(apply(by(tokenIdentity("pay"), REGISTER))).isEqualTo(UNKNOWN);
    }

    @Test
    void aStoredOutcomeIsNotReturnedAfterRevocation() {
        LoggedCommand request = new LoggedCommand(new RequestId("c", 1, 1, 0), 0, REGISTER, tokenIdentity("pay"));
        apply(request);
        apply(byOperator(new RevokeGrant("token:pay")));

        assertThat(apply(request)).isEqualTo(new CommandOutcome.Rejected(RejectionReason.UNAUTHENTICATED, 1));
    }

    @Test
    void withoutEnforcementOnlyManagingGrantsIsRestricted() {
        apply(byOperator(new SetClosed(false)));
        CallerIdentity anybody = CallerIdentity.anonymous(ADDRESS);

        assertThat(apply(by(anybody, REGISTER))).isInstanceOf(CommandOutcome.Registered.class);
        assertThat(apply(by(anybody, grant("mine", AccessRule.EVERYTHING)))).isEqualTo(DENIED);
        assertThat(apply(by(anybody, new SetClosed(true)))).isEqualTo(DENIED);
    }

    @Test
    void aZoneOverrideRequiresPermissionOnTheWholeNamespace() {
        Command drain = Fixtures.override(Fixtures.zone("a"), DeclaredInstanceStatus.DRAINING);
        apply(byOperator(grant("ops", rule(AccessVerb.OPERATE, "a*"))));
        assertThat(apply(by(tokenIdentity("ops"), drain))).isEqualTo(DENIED);

        apply(byOperator(grant("ops", rule(AccessVerb.OPERATE, "*"))));
        assertThat(apply(by(tokenIdentity("ops"), drain))).isEqualTo(CommandOutcome.DONE);
    }

    @Test
    void aTokenExpiresOnTimeEvenIfItsRulesChanged() {
        apply(byOperator(new SetGrant("token:pay", List.of(), "for a moment", 2_000L, "")));
        apply(byOperator(grant("pay", rule(AccessVerb.REGISTER, "*"))));
        registry.advance(1_999);
        registry.endDue();
        assertThat(apply(by(tokenIdentity("pay"), REGISTER))).isInstanceOf(CommandOutcome.Registered.class);
        StateImage restored = BackupRestorer.of(registry.image());
        assertThat(restored.access().grants().values())
                .extracting(Grant::expiresAtMillis)
                .containsExactly(restored.timeMillis() + 1);

        registry.advance(1);
        registry.endDue();
        assertThat(apply(by(tokenIdentity("pay"), REGISTER))).isEqualTo(UNKNOWN);
    }

    @Test
    void aTokenCannotBeOverwrittenOrCreatedWithoutAHash() {
        assertThat(apply(byOperator(new SetGrant("token:pay", List.of(), null, null, hash("other")))))
                .isEqualTo(CommandOutcome.rejected(RejectionReason.TOKEN_EXISTS));
        assertThat(apply(byOperator(new SetGrant("token:new", List.of(), null, null, ""))))
                .isEqualTo(CommandOutcome.rejected(RejectionReason.GRANT_NOT_FOUND));
    }

    @Test
    void inspectNeedsItsFeatureLevelAndAllowsNoWrite() {
        var grant = byOperator(grant("reader", rule(AccessVerb.INSPECT, "payments")));
        registry.apply(new RaiseFeatureLevel(registry.term(), FeatureLevel.INSPECT_VERB - 1));
        assertThat(apply(grant)).isEqualTo(new CommandOutcome.Rejected(RejectionReason.FEATURE_LEVEL_TOO_LOW, 12));

        registry.apply(new RaiseFeatureLevel(registry.term(), FeatureLevel.INSPECT_VERB));
        assertThat(apply(grant)).isEqualTo(CommandOutcome.DONE);
        assertThat(apply(by(tokenIdentity("reader"), REGISTER))).isEqualTo(DENIED);
    }

    @Test
    void limitsTheNumberOfGrants() {
        ApplyContext context = new ApplyContext(1, 1, 0, 1, 0, ClusterSettings.DEFAULT, FeatureLevel.NEWEST);
        AccessDomain grants =
                new AccessDomain(context, new QuotaDomain(context, QuotaImage.EMPTY), AccessPolicy.INITIAL);
        IntStream.range(0, AccessDomain.MAX_GRANTS).forEach(i -> grants.set(grant("t" + i)));

        assertThat(grants.set(grant("more")))
                .isEqualTo(new CommandOutcome.Rejected(RejectionReason.TOO_MANY_GRANTS, AccessDomain.MAX_GRANTS));
        assertThat(grants.set(grant("t0", AccessRule.EVERYTHING))).isEqualTo(CommandOutcome.DONE);
    }

    /** Restarts the registry from its state image, and then applies the command. */
    private CommandOutcome apply(LoggedCommand command) {
        long digest = registry.digest();
        registry.restart();
        assertThat(registry.digest()).isEqualTo(digest);
        return registry.apply(registry.nextHeader(registry.timeMillis()), List.of(command))
                .get(0)
                .result()
                .outcome();
    }
}
