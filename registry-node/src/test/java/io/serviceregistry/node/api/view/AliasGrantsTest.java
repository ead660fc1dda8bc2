package io.serviceregistry.node.api.view;

import static io.serviceregistry.node.testkit.AuthFixtures.rule;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which grants {@link AliasPermissions} considers for the service "postgres". */
class AliasGrantsTest {
    private static final ServiceKey POSTGRES = Fixtures.service("postgres");

    private final StateMachineDriver registry = StateMachineDriver.started();

    @BeforeEach
    void grantUnrelatedPermissions() {
        grant("unrelated", rule(AccessVerb.DISCOVER, "postgres"), rule(AccessVerb.REGISTER, "orders"));
    }

    @Test
    void anAliasIsAllowedOnlyIfEveryRegistrantMayUseIt() {
        RequiredPermission alias = AliasPermissions.need("default", "DB-1");

        grant("db", rule(AccessVerb.REGISTER, "postgres"), rule(AccessVerb.REGISTER, "db-*"));
        assertThat(AliasPermissions.allRegistrantsMay(view(), POSTGRES, alias)).isTrue();

        grant("other", rule(AccessVerb.REGISTER, "post*"));
        assertThat(AliasPermissions.allRegistrantsMay(view(), POSTGRES, alias)).isFalse();
    }

    @Test
    void aWildcardDoesNotGrantAServiceByName() {
        grant("db", rule(AccessVerb.REGISTER, "post*"), rule(AccessVerb.DISCOVER, "postgres"));
        assertThat(AliasPermissions.isGrantedByName(view(), POSTGRES)).isFalse();

        grant("db", rule(AccessVerb.REGISTER, "postgres"));
        assertThat(AliasPermissions.isGrantedByName(view(), POSTGRES)).isTrue();
    }

    @Test
    void aNameInAnotherNamespaceDoesNotGrantAServiceByName() {
        grant(
                "db",
                rule(AccessVerb.REGISTER, "post*"),
                new AccessRule(List.of(AccessVerb.REGISTER), "test", "postgres"));

        assertThat(AliasPermissions.isGrantedByName(view(), POSTGRES)).isFalse();
    }

    private void grant(String token, AccessRule... rules) {
        registry.apply(
                registry.nextHeader(registry.timeMillis()),
                List.of(AuthFixtures.byOperator(AuthFixtures.grant(token, rules))));
    }

    private AuthorizedReadView view() {
        return new AuthorizedReadView(new CatalogView(registry.image()), OptionalLong.empty(), Permissions.NONE);
    }
}
