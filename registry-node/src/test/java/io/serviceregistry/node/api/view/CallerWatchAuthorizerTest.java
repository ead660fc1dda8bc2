package io.serviceregistry.node.api.view;

import static io.serviceregistry.node.testkit.AuthFixtures.grant;
import static io.serviceregistry.node.testkit.AuthFixtures.rule;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.api.error.AuthorizationException;
import io.serviceregistry.node.api.error.WrongClusterException;
import io.serviceregistry.node.api.request.AdmittedRequest;
import io.serviceregistry.node.api.request.ApiRequestKind;
import io.serviceregistry.node.auth.AuthServices;
import io.serviceregistry.node.auth.AuthenticationResult;
import io.serviceregistry.node.auth.MissingPermissionTracker;
import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.federation.SetRemote;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.RemoteSamples;
import io.serviceregistry.node.testkit.StateMachineDriver;
import io.serviceregistry.node.watch.WatchFilter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the open watches of a caller that may discover the payments service. */
class CallerWatchAuthorizerTest {
    private final StateMachineDriver registry = StateMachineDriver.started();
    private final AuthServices auth =
            AuthFixtures.auth(AuthFixtures.OPEN, AuthFixtures.NO_RATE_LIMITS, new ManualClock());
    private boolean credentialsValid = true;

    @BeforeEach
    void enforceAccessControl() {
        apply(new SetClosed(true));
        apply(grant("pay", rule(AccessVerb.DISCOVER, "payments")));
    }

    @Test
    void closesIfTheCredentialsExpire() {
        CallerWatchAuthorizer watch = watch("payments");
        assertThat(watch.findDenial(view())).isEmpty();

        credentialsValid = false;

        assertThat(watch.findDenial(view())).containsInstanceOf(AuthorizationException.class);
    }

    @Test
    void aWiderGrantClosesOnlyTheWatchOfTheNamespace() {
        CallerWatchAuthorizer named = watch("payments");
        CallerWatchAuthorizer all = watch();
        apply(grant("other", rule(AccessVerb.DISCOVER, "*")));
        assertThat(all.findDenial(view())).isEmpty();

        apply(grant("pay", rule(AccessVerb.DISCOVER, "pay*")));

        assertThat(named.findDenial(view())).isEmpty();
        assertThat(all.findDenial(view())).isPresent();
    }

    @Test
    void onlyTheResumePointOfANamespaceDependsOnTheGrants() {
        assertThat(watch().visibility()).isEqualTo("[payments]");
        assertThat(watch().unchangedSince()).isEqualTo(registry.revision());
        assertThat(watch("payments").visibility()).isEmpty();
        assertThat(watch("payments").unchangedSince()).isZero();
    }

    @Test
    void closesIfTheNamespaceMovesToAnotherCluster() {
        CallerWatchAuthorizer watch = watch("payments");

        apply(new SetRemote(RemoteSamples.remote("west", "default"), false));

        assertThat(watch.findDenial(view())).containsInstanceOf(WrongClusterException.class);
    }

    @Test
    void anOpenWatchReportsItsMissingPermissionEveryThirtySeconds() {
        apply(new SetClosed(false));
        CallerWatchAuthorizer watch = watch("orders");
        List<Long> calls = new ArrayList<>();

        for (long millis : List.of(29_999L, 1L, 29_999L, 1L)) {
            registry.advance(millis);
            assertThat(watch.findDenial(view())).isEmpty();
            calls.add(auth.missingPermissions().report(registry.image().access()).missing().stream()
                    .mapToLong(MissingPermissionTracker.MissingPermission::calls)
                    .sum());
        }

        assertThat(calls).containsExactly(0L, 1L, 1L, 2L);
        assertThat(watch.caller()).isEqualTo("token:pay");
    }

    private CallerWatchAuthorizer watch(String... services) {
        WatchFilter filter = new WatchFilter("default", new TreeSet<>(List.of(services)), any -> true);
        AdmittedRequest ticket = new AdmittedRequest(
                AuthFixtures.anonymous(Duration.ofSeconds(1)),
                ApiRequestKind.WATCH,
                new AuthenticationResult(AuthFixtures.tokenIdentity("pay"), Optional.empty(), () -> credentialsValid),
                List.of(CallerWatchAuthorizer.needs(filter)),
                auth);
        return new CallerWatchAuthorizer(ticket, AuthorizedReadView.of(view(), ticket), filter);
    }

    private void apply(Command command) {
        registry.apply(registry.nextHeader(registry.timeMillis()), List.of(AuthFixtures.byOperator(command)));
    }

    private CatalogView view() {
        return new CatalogView(registry.image());
    }
}
