package io.serviceregistry.node.core.access;

import static io.serviceregistry.node.core.permission.AccessVerb.DISCOVER;
import static io.serviceregistry.node.core.permission.AccessVerb.KV_READ;
import static io.serviceregistry.node.core.permission.AccessVerb.LOCK;
import static io.serviceregistry.node.core.permission.AccessVerb.OPERATE;
import static io.serviceregistry.node.core.permission.AccessVerb.REGISTER;
import static io.serviceregistry.node.testkit.AuthFixtures.rule;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.CallerIdentity;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.Fixtures;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PermissionsTest {
    private static final ServiceKey ORDERS = Fixtures.service("orders");

    @Test
    void theHistoryNeedsOperateOrBothRegisterAndDiscover() {
        RequiredPermission history = RequiredPermission.toReadHistory(ORDERS);

        assertThat(with(rule(OPERATE, "orders")).allows(history)).isTrue();
        assertThat(with(rule(REGISTER, "orders"), rule(DISCOVER, "*")).allows(history))
                .isTrue();
        assertThat(with(rule(REGISTER, "payments"), rule(DISCOVER, "*")).allows(history))
                .isFalse();
        assertThat(with(rule(REGISTER, "orders")).allows(history)).isFalse();
    }

    @Test
    void aListOfPermissionsNeedsEachOfThem() {
        Permissions permissions = with(rule(DISCOVER, "orders"));
        RequiredPermission granted = RequiredPermission.of(DISCOVER, ORDERS);

        assertThat(permissions.allowsAll(List.of(granted, RequiredPermission.ANY_GRANT)))
                .isTrue();
        assertThat(permissions.allowsAll(List.of(granted, RequiredPermission.of(REGISTER, ORDERS))))
                .isFalse();
    }

    @Test
    void patternsAreThoseOfOneVerbInOneNamespace() {
        Permissions permissions = with(
                rule(DISCOVER, "pay*"),
                rule(DISCOVER, "orders"),
                rule(REGISTER, "cart"),
                new AccessRule(List.of(DISCOVER), "open", "*"),
                new AccessRule(List.of(DISCOVER), "*", "orders"));

        assertThat(permissions.visiblePatterns("default")).containsExactly("orders", "pay*");
        assertThat(permissions.visiblePatterns("open")).containsExactly("*");
    }

    @Test
    void aMissingPermissionNamesItsVerbAndScope() {
        assertThat(Stream.of(
                                RequiredPermission.ANY_GRANT,
                                RequiredPermission.RENEW_ANY,
                                RequiredPermission.of(DISCOVER, AccessScope.anyServiceIn("shop")),
                                RequiredPermission.toReadHistory(ORDERS),
                                RequiredPermission.of(LOCK, AccessScope.ANY_SERVICE),
                                RequiredPermission.of(LOCK, AccessScope.anyServiceIn("shop")),
                                RequiredPermission.of(KV_READ, AccessScope.ofPrefix(new QualifiedName("shop", "db/"))))
                        .map(RequiredPermission::toString))
                .containsExactly(
                        "a grant",
                        "REGISTER on any service",
                        "DISCOVER on any service of shop",
                        "OPERATE on default/orders (or INSPECT, or REGISTER and DISCOVER)",
                        "LOCK on any name",
                        "LOCK on any name in shop",
                        "KV_READ on shop/db/*");
    }

    @Test
    void theHistoryStoresACallerAsItsNames() {
        assertThat(Stream.of(
                                CallerIdentity.anonymous(""),
                                AuthFixtures.tokenIdentity("pay"),
                                new CallerIdentity(List.of("jwt:ana"), "", "", ""),
                                new CallerIdentity(List.of("jwt:ana", "jwt:ops"), "", "", ""),
                                new CallerIdentity(List.of("spiffe://a/b"), "token:pay", "", ""))
                        .map(CallerIdentity::toString))
                .containsExactly("anonymous", "token:pay", "jwt:ana", "jwt:ana, jwt:ops", "token:pay, spiffe://a/b");
    }

    @Test
    void listsShowOnlyPermittedServices() {
        Permissions permissions = with(rule(OPERATE, "orders"), rule(DISCOVER, "cart"));

        assertThat(permissions.canSeeIncidents(ORDERS)).isTrue();
        assertThat(permissions.canSeeIncidents(Fixtures.service("payments"))).isFalse();
        assertThat(permissions.canDiscover(Fixtures.service("cart"))).isTrue();
        assertThat(permissions.canDiscover(ORDERS)).isFalse();
    }

    @Test
    void theLockVerbAllowsRenewalsButNoRegistration() {
        assertThat(with(rule(LOCK, "*")).allows(RequiredPermission.RENEW_ANY)).isTrue();
        assertThat(with(rule(LOCK, "*")).allows(RequiredPermission.of(REGISTER, ORDERS)))
                .isFalse();
        assertThat(with(rule(DISCOVER, "*")).allows(RequiredPermission.RENEW_ANY))
                .isFalse();
    }

    @Test
    void aCommandNeedsTheFeatureLevelOfItsNewestVerb() {
        assertThat(Stream.of(
                                new SetClosed(true),
                                new RevokeGrant("token:pay"),
                                AuthFixtures.grant("pay", rule(DISCOVER, "*")),
                                AuthFixtures.grant("pay", rule(DISCOVER, "*"), rule(LOCK, "*")),
                                AuthFixtures.grant("pay", rule(KV_READ, "*")))
                        .map(Command::requiredLevel))
                .containsExactly(
                        FeatureLevel.ACCESS_CONTROL,
                        FeatureLevel.ACCESS_CONTROL,
                        FeatureLevel.ACCESS_CONTROL,
                        FeatureLevel.LOCKS,
                        FeatureLevel.KEY_VALUE);
    }

    @Test
    void aVerbIsIdentifiedByItsNumberAndShownByItsName() {
        for (AccessVerb verb : AccessVerb.values()) {
            assertThat(AccessVerb.find(verb.number())).contains(verb);
            assertThat(rule(verb, "orders")).hasToString(verb + ":default/orders");
        }
        assertThat(AccessVerb.find(0)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "ab", "abd", "xbc", "abcd"})
    void onlyTheWholeHashMatchesAToken(String hash) {
        Grant grant = new Grant("token:pay", List.of(), "", Grant.NEVER, "abc");

        assertThat(grant.matchesTokenHash(hash)).isFalse();
        assertThat(grant.matchesTokenHash("abc")).isTrue();
    }

    private static Permissions with(AccessRule... rules) {
        return new Permissions(false, List.of(new Grant("jwt:ana", List.of(rules), "", Grant.NEVER, "")));
    }
}
