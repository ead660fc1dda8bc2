package io.serviceregistry.node.core.access.state;

import static io.serviceregistry.node.testkit.AuthFixtures.by;
import static io.serviceregistry.node.testkit.AuthFixtures.byOperator;
import static io.serviceregistry.node.testkit.AuthFixtures.hash;
import static io.serviceregistry.node.testkit.AuthFixtures.tokenIdentity;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.access.AccessPolicy;
import io.serviceregistry.node.core.access.Grant;
import io.serviceregistry.node.core.access.GrantAuthority;
import io.serviceregistry.node.core.access.RevokeGrant;
import io.serviceregistry.node.core.access.RotateToken;
import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.access.SetGrant;
import io.serviceregistry.node.core.access.TokenSecret;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.CallerIdentity;
import io.serviceregistry.node.core.state.BackupRestorer;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.testkit.StateMachineDriver;
import io.serviceregistry.node.testkit.TokenSamples;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the rotation of tokens, and what the administrator of a namespace can do. Access control is not enforced, which must not matter. */
class TokenManagementTest {
    private static final CommandOutcome DENIED = CommandOutcome.rejected(RejectionReason.PERMISSION_DENIED);
    private static final String CART = "token:shop.cart";
    private static final String LEAD_RULES = "ADMIN:shop/* REGISTER:shop/c* REGISTER:pay/* DISCOVER:pay/api";

    private StateMachineDriver registry = StateMachineDriver.startedAt(FeatureLevel.NEWEST);

    @Test
    void everythingNewWaitsForItsFeatureLevel() {
        registry = StateMachineDriver.startedAt(FeatureLevel.TOKEN_ROTATION - 1);
        asOperator(set(CART, "ADMIN:*/*", null));

        assertThat(List.of(
                        rotation(CART, "new", 0),
                        TokenSamples.USES,
                        set(CART, "ADMIN:shop/*", null),
                        set(CART, "BACKUP:*/*", null)))
                .extracting(this::asOperator)
                .containsOnly(new CommandOutcome.Rejected(RejectionReason.FEATURE_LEVEL_TOO_LOW, 14));

        registry.apply(new RaiseFeatureLevel(registry.term(), FeatureLevel.TOKEN_ROTATION));
        assertThat(asOperator(rotation(CART, "new", 1_000))).isEqualTo(CommandOutcome.DONE);
    }

    @Test
    void aRotationKeepsTheGrantAndNeverExtendsAnOverlap() {
        asOperator(set(CART, "REGISTER:shop/cart", 90_000L));
        Grant before = cart(registry.image());

        asOperator(rotation(CART, "second", 1_000));
        asOperator(rotation(CART, "third", 5_000));

        assertThat(cart(registry.image()).withSecrets(before.secrets())).isEqualTo(before);
        assertThat(overlaps(registry.image())).containsExactly(5_000L, 1_000L);
        assertThat(overlaps(BackupRestorer.of(registry.image()))).containsExactly(5_000L, 1_000L);
        assertThat(asOperator(rotation(CART, "second", 0)))
                .isEqualTo(CommandOutcome.rejected(RejectionReason.TOKEN_EXISTS));
    }

    @Test
    void aTokenWithTooManyPreviousSecretsCanStillBeRotatedWithoutAnOverlap() {
        asOperator(set(CART, "REGISTER:shop/cart", null));
        for (int i = 0; i < RotateToken.MAX_PREVIOUS_SECRETS; i++) {
            asOperator(rotation(CART, "secret" + i, 9_000));
        }

        assertThat(asOperator(rotation(CART, "more", 9_000)))
                .isEqualTo(new CommandOutcome.Rejected(RejectionReason.TOO_MANY_GRANTS, 8));
        asOperator(rotation(CART, "more", 0));
        assertThat(overlaps(registry.image())).isEmpty();
    }

    @Test
    void aLeadManagesTokensWithItsOwnRules() {
        asOperator(set("token:lead", LEAD_RULES, null));

        assertThat(List.of(
                        set(CART, "REGISTER:shop/cart* DISCOVER:pay/api", null),
                        rotation(CART, "new", 0),
                        new RevokeGrant(CART)))
                .extracting(this::asLead)
                .containsOnly(CommandOutcome.DONE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "REGISTER:shop/*",
                "REGISTER:shop*/cart*",
                "OPERATE:shop/cart",
                "REGISTER:pay/api",
                "ADMIN:shop/*",
                "BACKUP:*/*"
            })
    void aLeadNeitherGrantsNorTakesOverARule(String rule) {
        asOperator(set("token:lead", LEAD_RULES, null));
        assertThat(asLead(set(CART, rule, null))).isEqualTo(DENIED);

        asOperator(set(CART, rule, null));

        assertThat(List.of(set(CART, "DISCOVER:pay/api", null), rotation(CART, "new", 0), new RevokeGrant(CART)))
                .extracting(this::asLead)
                .containsOnly(DENIED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"DISCOVER:pay/*", "DISCOVER:open/*"})
    void aLeadCanOnlyTakeAwayAServiceThatIsNotSharedWithIt(String rule) {
        asOperator(set("token:lead", LEAD_RULES, null));
        asOperator(set("anonymous", "DISCOVER:open/*", null));
        asOperator(set(CART, rule, null));

        assertThat(List.of(set(CART, rule, null), rotation(CART, "new", 0), new RotateToken(CART, "", 0, 9_000L)))
                .extracting(this::asLead)
                .containsOnly(DENIED);
        assertThat(asLead(new RevokeGrant(CART))).isEqualTo(CommandOutcome.DONE);
        asOperator(set(CART, rule, null));
        assertThat(asLead(set(CART, "DISCOVER:pay/api", null))).isEqualTo(CommandOutcome.DONE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "token:lead",
                "token:cart",
                "token:pay.cart",
                "token:shop.eu.cart",
                "anonymous",
                "jwt:shop.ana",
                "spiffe://shop.example/*"
            })
    void aLeadChangesNoOtherGrant(String who) {
        asOperator(set(who, "DISCOVER:pay/api", null));
        asOperator(set("token:lead", LEAD_RULES, null));

        assertThat(List.of(
                        set(who, "DISCOVER:pay/api", null),
                        rotation(who, "new", 0),
                        new RevokeGrant(who),
                        new SetClosed(true)))
                .extracting(this::asLead)
                .containsOnly(DENIED);
    }

    @Test
    void noSecretOutlivesTheGrantOfTheLead() {
        asOperator(set("token:lead", LEAD_RULES, 60_000L));
        asOperator(set("token:shop.permanent", "DISCOVER:pay/api", null));
        assertThat(asLead(set(CART, "DISCOVER:pay/api", 60_000L))).isEqualTo(CommandOutcome.DONE);

        assertThat(List.of(
                        set("token:shop.new", "DISCOVER:pay/api", null),
                        set(CART, "DISCOVER:pay/api", 60_001L),
                        set(CART, "DISCOVER:pay/api", 0L),
                        new RotateToken(CART, "", 0, 0L),
                        set("token:shop.permanent", "REGISTER:shop/c*", null),
                        rotation("token:shop.permanent", "new", 0)))
                .extracting(this::asLead)
                .containsOnly(DENIED);
        assertThat(List.of(
                        rotation(CART, "new", 90_000),
                        new RotateToken(CART, "", 0, null),
                        new RevokeGrant("token:shop.permanent")))
                .extracting(this::asLead)
                .containsOnly(CommandOutcome.DONE);
    }

    @ParameterizedTest
    @CsvSource({"1, 1h", "3600000, 1h", "3600001, 2h"})
    void aDenialRoundsTheLifetimeOfTheLeadUpToWholeHours(long lifetimeMillis, String expected) {
        asOperator(set("token:lead", LEAD_RULES, lifetimeMillis));
        AccessPolicy policy = registry.image().access();
        GrantAuthority lead = new GrantAuthority(
                policy, policy.permissionsOf(tokenIdentity("lead")).orElseThrow());

        assertThat(lead.findDenial(set(CART, "DISCOVER:pay/api", null), registry.timeMillis()))
                .hasValueSatisfying(denial -> assertThat(denial.reason()).contains("within " + expected));
    }

    @Test
    void aTemporaryRuleOfTheLeadIsPassedOnOnlyForItsLifetime() {
        asOperator(set("jwt:leads", LEAD_RULES, null));
        asOperator(set("jwt:ana", "OPERATE:shop/*", 60_000L));
        CallerIdentity ana = new CallerIdentity(List.of("jwt:ana", "jwt:leads"), "", "", "");

        assertThat(apply(by(ana, set(CART, "OPERATE:shop/*", null)))).isEqualTo(DENIED);
        assertThat(apply(by(ana, set(CART, "DISCOVER:pay/api", null)))).isEqualTo(CommandOutcome.DONE);
    }

    @Test
    void aLeadCannotUseUpTheGrantsOfTheCluster() {
        asOperator(set("token:lead", LEAD_RULES, null));
        for (int i = 0; i < 256; i++) {
            assertThat(asLead(set(CART + i, "DISCOVER:pay/api", null))).isEqualTo(CommandOutcome.DONE);
        }

        assertThat(asLead(set(CART, "DISCOVER:pay/api", null))).isEqualTo(DENIED);
    }

    private static SetGrant set(String who, String rules, Long lifetimeMillis) {
        return new SetGrant(
                who,
                Stream.of(rules.split(" "))
                        .map(rule -> rule.split("[:/]"))
                        .map(parts -> new AccessRule(List.of(AccessVerb.valueOf(parts[0])), parts[1], parts[2]))
                        .toList(),
                null,
                lifetimeMillis,
                who.startsWith("token:") ? hash(who.substring("token:".length())) : "");
    }

    private static RotateToken rotation(String who, String secret, long overlapMillis) {
        return new RotateToken(who, hash(secret), overlapMillis, null);
    }

    private static Grant cart(StateImage state) {
        return state.access().grants().get(CART);
    }

    private static Stream<Long> overlaps(StateImage state) {
        return cart(state).previousSecrets().stream()
                .map(TokenSecret::expiresAtMillis)
                .map(end -> end - state.timeMillis());
    }

    private CommandOutcome asOperator(Command command) {
        return apply(byOperator(command));
    }

    private CommandOutcome asLead(Command command) {
        return apply(by(tokenIdentity("lead"), command));
    }

    private CommandOutcome apply(LoggedCommand command) {
        return registry.apply(registry.nextHeader(registry.timeMillis()), List.of(command))
                .get(0)
                .result()
                .outcome();
    }
}
