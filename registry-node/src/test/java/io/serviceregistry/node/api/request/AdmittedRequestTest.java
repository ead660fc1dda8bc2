package io.serviceregistry.node.api.request;

import static io.serviceregistry.node.testkit.AuthFixtures.byOperator;
import static io.serviceregistry.node.testkit.AuthFixtures.grant;
import static io.serviceregistry.node.testkit.AuthFixtures.rule;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.serviceregistry.node.api.error.AuthorizationException;
import io.serviceregistry.node.api.error.NotServingException;
import io.serviceregistry.node.api.error.WrongClusterException;
import io.serviceregistry.node.auth.AuthServices;
import io.serviceregistry.node.auth.AuthenticationResult;
import io.serviceregistry.node.auth.MissingPermissionTracker;
import io.serviceregistry.node.core.access.AccessPolicy;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.access.RevokeGrant;
import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.access.SetGrant;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.federation.SetRemote;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.CallerIdentity;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.RemoteSamples;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the authorization of one request to discover the payments service while the replicated state changes. */
class AdmittedRequestTest {
    private final StateMachineDriver registry = StateMachineDriver.started();
    private final AuthServices auth =
            AuthFixtures.auth(AuthFixtures.OPEN, AuthFixtures.NO_RATE_LIMITS, new ManualClock());
    private final AdmittedRequest ticket = new AdmittedRequest(
            AuthFixtures.anonymous(Duration.ofSeconds(1)),
            ApiRequestKind.READ,
            new AuthenticationResult(AuthFixtures.tokenIdentity("pay"), Optional.empty(), () -> true),
            List.of(RequiredPermission.of(AccessVerb.DISCOVER, Fixtures.service("payments"))),
            auth);

    @BeforeEach
    void enforceAccessControlAndGrant() {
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

    @Test
    void aNamespaceWithARemoteHomeIsAllowedOnlyForMirrors() {
        CatalogView moved = viewAfter(new SetRemote(RemoteSamples.remote("west", "default"), false));

        assertThat(ticket.isAllowedBy(moved)).isFalse();
        assertThat(ticket.ignoringHomes().isAllowedBy(moved)).isTrue();
        assertThatThrownBy(() -> ticket.ignoringHomes().checkingHomes().require(moved))
                .hasMessageContaining("west")
                .isInstanceOf(WrongClusterException.class);
    }

    @Test
    void invalidCredentialsDoNotGetThePermissionsOfAnonymous() {
        CatalogView view = viewAfter(
                new SetGrant(CallerIdentity.ANONYMOUS, List.of(rule(AccessVerb.DISCOVER, "*")), null, null, ""));

        assertThatThrownBy(() -> withInvalidCredentials(false).require(view))
                .isInstanceOf(AuthorizationException.class)
                .hasMessageContaining("unknown key");
        assertThatThrownBy(() -> withInvalidCredentials(true).require(view)).isInstanceOf(NotServingException.class);
        assertThat(withInvalidCredentials(false).nameOrAddress()).isEqualTo(AuthFixtures.ADDRESS);
    }

    @Test
    void onlyAnAuthenticatedCallerLearnsTheAddressesOfAHome() {
        viewAfter(new SetRemote(RemoteSamples.remote("west", "default"), false));
        viewAfter(grant("pay"));
        AdmittedRequest anonymous = anonymous(Optional.empty());

        assertThat(addressesOfHome(ticket)).isEqualTo("west:7401");
        assertThatThrownBy(() -> anonymous.require(view())).isInstanceOf(AuthorizationException.class);

        viewAfter(new SetGrant(CallerIdentity.ANONYMOUS, List.of(rule(AccessVerb.DISCOVER, "*")), null, null, ""));
        assertThat(addressesOfHome(anonymous)).isEmpty();

        viewAfter(new SetClosed(false));
        assertThat(addressesOfHome(anonymous)).isEqualTo("west:7401");
    }

    @Test
    void tracksOnlyWhatEnforcementWouldDeny() {
        CatalogView view = viewAfter(new SetClosed(false));
        RequiredPermission orders = RequiredPermission.of(AccessVerb.DISCOVER, Fixtures.service("orders"));

        ticket.trackMissing(new CatalogView(StateImage.empty()), List.of(RequiredPermission.RENEW_ANY));
        ticket.trackMissing(view, List.of(ticket.needs().get(0), orders, RequiredPermission.MANAGE_GRANTS));

        // Without any grants, the report has every tracked call.
        assertThat(auth.missingPermissions().report(AccessPolicy.INITIAL).missing())
                .hasSize(1);
        assertThat(auth.missingPermissions().report(view.image().access()).missing())
                .extracting(MissingPermissionTracker.MissingPermission::missing)
                .containsExactly(orders.toString());
    }

    private String addressesOfHome(AdmittedRequest request) {
        return ((WrongClusterException) catchThrowable(() -> request.require(view())))
                .metadata()
                .get("addresses");
    }

    private AdmittedRequest withInvalidCredentials(boolean retryable) {
        return anonymous(Optional.of(new AuthenticationResult.CredentialError("unknown key", retryable)));
    }

    private AdmittedRequest anonymous(Optional<AuthenticationResult.CredentialError> error) {
        AuthenticationResult proof =
                new AuthenticationResult(CallerIdentity.anonymous(AuthFixtures.ADDRESS), error, () -> true);
        return new AdmittedRequest(ticket.caller(), ticket.action(), proof, ticket.needs(), auth);
    }

    private CatalogView viewAfter(Command command) {
        registry.apply(registry.nextHeader(registry.timeMillis()), List.of(byOperator(command)));
        return view();
    }

    private CatalogView view() {
        return new CatalogView(registry.image());
    }
}
