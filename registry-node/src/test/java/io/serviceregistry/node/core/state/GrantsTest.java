package io.serviceregistry.node.core.state;

import static io.serviceregistry.node.testkit.Gates.ADDRESS;
import static io.serviceregistry.node.testkit.Gates.by;
import static io.serviceregistry.node.testkit.Gates.byOperator;
import static io.serviceregistry.node.testkit.Gates.grant;
import static io.serviceregistry.node.testkit.Gates.hash;
import static io.serviceregistry.node.testkit.Gates.holder;
import static io.serviceregistry.node.testkit.Gates.rule;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.access.Access;
import io.serviceregistry.node.core.access.Grant;
import io.serviceregistry.node.core.access.Identity;
import io.serviceregistry.node.core.access.Rule;
import io.serviceregistry.node.core.access.Verb;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.DeregisterInstance;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.Outcome;
import io.serviceregistry.node.core.command.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.Rejection;
import io.serviceregistry.node.core.command.ReleaseHold;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.command.RevokeGrant;
import io.serviceregistry.node.core.command.SetClosed;
import io.serviceregistry.node.core.command.SetGrant;
import io.serviceregistry.node.core.command.UpdateInstance;
import io.serviceregistry.node.core.model.FeatureLevel;
import io.serviceregistry.node.core.model.Moment;
import io.serviceregistry.node.core.model.Status;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.LoggedRegistry;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that writes are authorized when they are applied. */
class GrantsTest {
    private static final Outcome DENIED = Outcome.rejected(Rejection.PERMISSION_DENIED);
    private static final Outcome UNKNOWN = Outcome.rejected(Rejection.UNAUTHENTICATED);
    private static final Command REGISTER = Fixtures.register("payments/i-1");

    private final LoggedRegistry registry = LoggedRegistry.started();

    @BeforeEach
    void close() {
        registry.apply(new RaiseFeatureLevel(registry.term(), FeatureLevel.RIGHTS));
        registry.apply(new SetClosed(true));
        apply(byOperator(grant("pay", rule(Verb.REGISTER, "payments"))));
    }

    @Test
    void aTokenChangesItsServiceAndNoOther() {
        apply(byOperator(Fixtures.register("orders/i-1")));

        assertThat(apply(by(holder("pay"), REGISTER))).isInstanceOf(Outcome.Registered.class);
        assertThat(List.of(
                        Fixtures.register("payments2/i-1"),
                        new DeregisterInstance(Fixtures.key("orders/i-1"), 0),
                        new UpdateInstance(Fixtures.key("orders/i-1"), 0, 0, Status.DOWN, null, null, 0),
                        new ReleaseHold(Fixtures.service("payments")),
                        grant("pay", Rule.EVERYTHING),
                        new SetClosed(false)))
                .allSatisfy(
                        command -> assertThat(apply(by(holder("pay"), command))).isEqualTo(DENIED));
    }

    @Test
    void aCommandThatNamesNobodyIsAnonymous() {
        assertThat(registry.applyTogether(REGISTER, new SetClosed(false), grant("mine")))
                .containsOnly(DENIED);
    }

    @Test
    void aRevokedTokenStaysVoidWhenItsNameIsGivenAgain() {
        apply(byOperator(new SetGrant("anonymous", List.of(Rule.EVERYTHING), null, null, "")));
        apply(byOperator(new RevokeGrant("token:pay")));
        assertThat(apply(by(holder("pay"), REGISTER))).isEqualTo(UNKNOWN);

        apply(byOperator(new SetGrant("token:pay", List.of(Rule.EVERYTHING), null, null, hash("other"))));
        assertThat(apply(by(holder("pay"), REGISTER))).isEqualTo(UNKNOWN);
    }

    @Test
    void aRememberedAnswerIsNotToldAfterARevocation() {
        LoggedCommand request = new LoggedCommand(new RequestId("c", 1, 1, 0), 0, REGISTER, holder("pay"));
        apply(request);
        apply(byOperator(new RevokeGrant("token:pay")));

        assertThat(apply(request)).isEqualTo(new Outcome.Rejected(Rejection.UNAUTHENTICATED, 1));
    }

    @Test
    void anOpenRegistryLetsEverybodyDoAllButGrant() {
        apply(byOperator(new SetClosed(false)));
        Identity anybody = Identity.anonymous(ADDRESS);

        assertThat(apply(by(anybody, REGISTER))).isInstanceOf(Outcome.Registered.class);
        assertThat(apply(by(anybody, grant("mine", Rule.EVERYTHING)))).isEqualTo(DENIED);
        assertThat(apply(by(anybody, new SetClosed(true)))).isEqualTo(DENIED);
    }

    @Test
    void aZoneNeedsAllServicesOfItsNamespace() {
        Command drain = Fixtures.override(Fixtures.zone("a"), Status.DRAINING);
        apply(byOperator(grant("ops", rule(Verb.OPERATE, "a*"))));
        assertThat(apply(by(holder("ops"), drain))).isEqualTo(DENIED);

        apply(byOperator(grant("ops", rule(Verb.OPERATE, "*"))));
        assertThat(apply(by(holder("ops"), drain))).isEqualTo(Outcome.DONE);
    }

    @Test
    void aTokenEndsByRegistryTimeThoughItsRulesWereChanged() {
        apply(byOperator(new SetGrant("token:pay", List.of(), "for a moment", 2_000L, "")));
        apply(byOperator(grant("pay", rule(Verb.REGISTER, "*"))));
        registry.advance(1_999);
        registry.endDue();
        assertThat(apply(by(holder("pay"), REGISTER))).isInstanceOf(Outcome.Registered.class);
        StateImage restored = Restoration.of(registry.image());
        assertThat(restored.access().grants().values())
                .extracting(Grant::expiresAtMillis)
                .containsExactly(restored.timeMillis() + 1);

        registry.advance(1);
        registry.endDue();
        assertThat(apply(by(holder("pay"), REGISTER))).isEqualTo(UNKNOWN);
    }

    @Test
    void aTokenIsNeitherOverwrittenNorMadeWithoutAHash() {
        assertThat(apply(byOperator(new SetGrant("token:pay", List.of(), null, null, hash("other")))))
                .isEqualTo(Outcome.rejected(Rejection.TOKEN_EXISTS));
        assertThat(apply(byOperator(new SetGrant("token:new", List.of(), null, null, ""))))
                .isEqualTo(Outcome.rejected(Rejection.GRANT_NOT_FOUND));
    }

    @Test
    void thereAreOnlySoMany() {
        Grants grants = new Grants(Access.UNUSED);
        IntStream.range(0, Grants.MAX_GRANTS).forEach(i -> grants.set(grant("t" + i), new Moment(1, 1)));

        assertThat(grants.set(grant("more"), new Moment(2, 1)))
                .isEqualTo(new Outcome.Rejected(Rejection.TOO_MANY_GRANTS, Grants.MAX_GRANTS));
        assertThat(grants.set(grant("t0", Rule.EVERYTHING), new Moment(2, 1))).isEqualTo(Outcome.DONE);
    }

    /** Restarts the registry from its state image, and then applies the command. */
    private Outcome apply(LoggedCommand command) {
        long digest = registry.digest();
        registry.restart();
        assertThat(registry.digest()).isEqualTo(digest);
        return registry.apply(registry.nextHeader(registry.timeMillis()), List.of(command))
                .get(0)
                .result()
                .outcome();
    }
}
