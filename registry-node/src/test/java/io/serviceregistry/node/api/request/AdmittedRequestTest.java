package io.serviceregistry.node.api.request;

import static io.serviceregistry.node.testkit.AuthFixtures.byOperator;
import static io.serviceregistry.node.testkit.AuthFixtures.grant;
import static io.serviceregistry.node.testkit.AuthFixtures.rule;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.auth.AuthenticationResult;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.access.RevokeGrant;
import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the authorization of one request to discover the payments service while the replicated state changes. */
class AdmittedRequestTest {
    private final StateMachineDriver registry = StateMachineDriver.started();
    private final AdmittedRequest ticket = new AdmittedRequest(
            AuthFixtures.anonymous(Duration.ofSeconds(1)),
            ApiRequestKind.READ,
            new AuthenticationResult(AuthFixtures.tokenIdentity("pay"), Optional.empty(), () -> true),
            List.of(RequiredPermission.of(AccessVerb.DISCOVER, Fixtures.service("payments"))),
            AuthFixtures.auth(AuthFixtures.OPEN, AuthFixtures.NO_RATE_LIMITS, new ManualClock()));

    @BeforeEach
    void enforceAccessControlAndGrant() {
        registry.apply(new RaiseFeatureLevel(registry.term(), FeatureLevel.ACCESS_CONTROL));
        registry.apply(new SetClosed(true));
        viewAfter(grant("pay", rule(AccessVerb.DISCOVER, "payments")));
    }

    @Test
    void cachesPermissionsWhileGrantsAreUnchanged() {
        Permissions found = ticket.require(view());

        assertThat(ticket.require(viewAfter(Fixtures.register("payments/i-1")))).isSameAs(found);
    }

    @Test
    void recomputesPermissionsIfGrantsChangeDuringTheRequest() {
        assertThat(ticket.isAllowedBy(view())).isTrue();

        assertThat(ticket.isAllowedBy(viewAfter(grant("pay", rule(AccessVerb.DISCOVER, "orders")))))
                .isFalse();
        assertThat(ticket.isAllowedBy(viewAfter(grant("pay", rule(AccessVerb.DISCOVER, "pay*")))))
                .isTrue();
        assertThat(ticket.findPermissions(viewAfter(new RevokeGrant("token:pay"))))
                .isEmpty();
    }

    private CatalogView viewAfter(Command command) {
        registry.apply(registry.nextHeader(registry.timeMillis()), List.of(byOperator(command)));
        return view();
    }

    private CatalogView view() {
        return new CatalogView(registry.image());
    }
}
