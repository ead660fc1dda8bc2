package io.serviceregistry.node.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.auth.MissingPermissionTracker.MissingPermission;
import io.serviceregistry.node.core.access.AccessPolicy;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.CallerIdentity;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ManualClock;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MissingPermissionTrackerTest {
    private static final AuthenticationResult ANONYMOUS =
            AuthenticationResult.permanent(CallerIdentity.anonymous(AuthFixtures.ADDRESS));

    private final ManualClock clock = new ManualClock();
    private final MissingPermissionTracker tracker = new MissingPermissionTracker(clock);

    @Test
    void countsCallsAndListsTheMostRecentFirst() {
        track("orders");
        track("payments");
        clock.advance(Duration.ofSeconds(3));
        track("orders");

        assertThat(report().missing())
                .extracting(each -> each.missing() + ' ' + each.calls() + ' ' + each.ageMillis())
                .containsExactly("DISCOVER on default/orders 2 0", "DISCOVER on default/payments 1 3000");
    }

    @Test
    void namesTheReasonWhyCredentialsAreInvalid() {
        tracker.track(AuthenticationResult.failed("", "expired"), "read", RequiredPermission.ANY_GRANT);

        assertThat(report().missing()).extracting(MissingPermission::missing).containsExactly("a valid token: expired");
    }

    @Test
    void forgetsACallAfterADay() {
        track("orders");

        clock.advance(Duration.ofDays(1));
        assertThat(report().missing()).hasSize(1);
        clock.advance(Duration.ofNanos(1));
        assertThat(report().missing()).isEmpty();
    }

    @Test
    void theReportIsIncompleteForFiveMinutesAfterAnEviction() {
        IntStream.range(0, MissingPermissionTracker.MAX_ENTRIES).forEach(i -> track("s" + i));
        assertThat(report().incomplete()).isFalse();

        track("one-more");

        assertThat(report().missing()).hasSize(MissingPermissionTracker.MAX_ENTRIES);
        assertThat(report().incomplete()).isTrue();
        clock.advance(Duration.ofMinutes(5));
        assertThat(report().incomplete()).isFalse();
    }

    private void track(String service) {
        tracker.track(ANONYMOUS, "read", RequiredPermission.of(AccessVerb.DISCOVER, Fixtures.service(service)));
    }

    private MissingPermissionTracker.Report report() {
        return tracker.report(AccessPolicy.INITIAL);
    }
}
