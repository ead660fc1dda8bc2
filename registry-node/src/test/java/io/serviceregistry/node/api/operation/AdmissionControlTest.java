package io.serviceregistry.node.api.operation;

import static io.serviceregistry.node.testkit.AuthFixtures.grant;
import static io.serviceregistry.node.testkit.AuthFixtures.rule;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.api.RecordingWrites;
import io.serviceregistry.node.api.error.AuthorizationException;
import io.serviceregistry.node.api.error.NotServingException;
import io.serviceregistry.node.api.error.TooManyWaitingReadsException;
import io.serviceregistry.node.api.request.AdmittedRequest;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ApiRequestKind;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.auth.AuthServices;
import io.serviceregistry.node.auth.RateLimitExceededException;
import io.serviceregistry.node.auth.RequestCredentials;
import io.serviceregistry.node.config.section.RateLimitConfig;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.access.RevokeGrant;
import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.NoQuorumException;
import io.serviceregistry.node.replication.WritePriority;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ManualReadiness;
import io.serviceregistry.node.testkit.NodeConfigs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the admission of requests to discover the payments service, on a node whose read barriers the test completes. */
class AdmissionControlTest {
    private static final RequiredPermission NEED =
            RequiredPermission.of(AccessVerb.DISCOVER, Fixtures.service("payments"));
    private static final ApiCaller ANONYMOUS = AuthFixtures.anonymous(Duration.ofSeconds(10));
    private static final ApiCaller PAY = withToken(AuthFixtures.token("pay"));

    private final RecordingWrites log = new RecordingWrites();
    private final ManualReadiness readiness = new ManualReadiness();
    private CompletableFuture<CatalogView> barrier = new CompletableFuture<>();
    private AuthServices auth;
    private AdmissionControl admission;

    @BeforeEach
    void enforceAccessControl() {
        admission = admission(AuthFixtures.NO_RATE_LIMITS);
        apply(new SetClosed(true));
        apply(grant("pay", rule(AccessVerb.DISCOVER, "payments")));
    }

    @Test
    void aRequestCountsUnderANameOnlyIfItsTokenIsValid() {
        assertThat(admission.callerName(withToken(AuthFixtures.token("pay")))).isEqualTo("token:pay");
        assertThat(admission.callerName(withToken(AuthFixtures.wrongToken("pay"))))
                .isEqualTo("invalid credentials");
        assertThat(admission.callerName(withToken("other"))).isEqualTo("invalid credentials");

        ApiCaller unknownHere = withToken(AuthFixtures.token("new"));
        admit(unknownHere);
        apply(grant("new", rule(AccessVerb.DISCOVER, "payments")));
        assertThat(admission.callerName(unknownHere)).isEqualTo("token:new");
    }

    @Test
    void aStreamCountsUnderTheTokenInItsFirstMessage() {
        RequestCredentials headers = RequestCredentials.of(List.of(), null);
        admit(new ApiCaller("", Duration.ZERO, headers.withFallbackToken(AuthFixtures.token("pay"))));

        assertThat(admission.callerName(new ApiCaller("", Duration.ZERO, headers)))
                .isEqualTo("token:pay");
    }

    @Test
    void aRestartedNodeTrustsNoGrantThatItsLogMayRevoke() {
        readiness.mayRevokeGrants();

        assertThatThrownBy(() -> admit(PAY)).isInstanceOf(NotServingException.class);
        assertThat(admit(ApiCaller.INTERNAL).isAllowedBy(view())).isTrue();
    }

    @Test
    void aNodeThatIsNotReadyAdmitsOnlyDiagnosisAndReadsOfUnknownAge() {
        readiness.notReady(Optional.of("catching up"));
        assertThat(admission.admit(PAY, ApiRequestKind.LOOK)).isNotNull();
        assertNotServing(NotServingException.Reason.NOT_READY, ReadConsistencyParameters.LOCAL);

        readiness.serveStaleReads();

        assertThat(admission.admitRead(PAY, ApiRequestKind.READ, ReadConsistencyParameters.LOCAL))
                .isNotNull();
        assertNotServing(NotServingException.Reason.STALE_READS_ONLY, ReadConsistencyParameters.LINEARIZABLE);
        assertThatThrownBy(() -> admit(PAY)).isInstanceOf(NotServingException.class);
    }

    @Test
    void aDivergedOrStoppingNodeServesNoStaleReads() {
        readiness.serveStaleReads();
        assertThat(admission.isDiverged()).isFalse();

        readiness.diverges("another digest");
        assertThat(admission.isDiverged()).isTrue();
        assertNotServing(NotServingException.Reason.STATE_DIVERGED, ReadConsistencyParameters.LOCAL);

        admission.stop();
        assertNotServing(NotServingException.Reason.STOPPING, ReadConsistencyParameters.LOCAL);
    }

    @Test
    void anonymousCallersAndTheNodeItselfAreLimitedByAddress() {
        for (ApiCaller caller : List.of(ApiCaller.INTERNAL, ANONYMOUS)) {
            admission = admission(NodeConfigs.with("budget: {reads: 1}").budget());
            for (String host : List.of("10.0.0.1", "10.0.0.2")) {
                ApiCaller from = new ApiCaller(host, caller.timeout(), caller.credentials());
                admit(from);
                assertThatThrownBy(() -> admit(from)).isInstanceOf(RateLimitExceededException.class);
            }
        }
        admit(PAY);
        assertThat(admission.anonymousCalls()).isEqualTo(4);
    }

    @Test
    void aRenewalIsTrackedAsAWholeOnlyIfItIsDenied() {
        admission.admit(ANONYMOUS, ApiRequestKind.RENEW, NEED);
        apply(new SetClosed(false));
        admission.admit(ANONYMOUS, ApiRequestKind.RENEW, NEED);
        admit(ANONYMOUS);

        assertThat(auth.missingPermissions().report(view().image().access()).missing())
                .extracting(each -> each.call() + ' ' + each.calls())
                .containsExactly("read 1", "renew 1");
    }

    @Test
    void aNodeThatStopsServingDoesNotConfirmItsOwnDenial() {
        CompletableFuture<Permissions> authorized = admission.authorizeLocally(admit(ANONYMOUS));

        readiness.notReady(Optional.of("catching up"));
        barrier.completeExceptionally(new NoQuorumException("cut off"));

        assertThatThrownBy(authorized::join).hasCauseInstanceOf(NotServingException.class);
    }

    @Test
    void aMembershipChangeSeesARevocationThatTheNodeHasNotApplied() {
        CompletableFuture<AuthorizedReadView> authorized = admission.authorizeLinearizably(admit(PAY));

        apply(new RevokeGrant("token:pay"));
        barrier.complete(view());

        assertThatThrownBy(authorized::join).hasCauseInstanceOf(AuthorizationException.class);
    }

    @Test
    void aMembershipChangeNeedsNoQuorumIfItsPermissionCannotBeRevoked() {
        assertThat(admission.authorizeLinearizably(admit(ApiCaller.INTERNAL))).isCompleted();

        apply(new SetClosed(false));

        assertThat(admission.authorizeLinearizably(admit(ANONYMOUS))).isCompleted();
        assertThat(admission.authorizeLinearizably(
                        admission.admit(ANONYMOUS, ApiRequestKind.GRANT, RequiredPermission.MANAGE_GRANTS)))
                .isNotDone();
    }

    @Test
    void deniedRequestsCannotCrowdOutAuthorizedOnes() {
        AdmittedRequest denied = admit(ANONYMOUS);
        for (int i = 0; i < AdmissionControl.MAX_PENDING_DENIALS; i++) {
            assertThat(confirm(denied).isDone()).isFalse();
        }

        assertThatThrownBy(() -> confirm(denied).getNow(null)).hasCauseInstanceOf(TooManyWaitingReadsException.class);
        assertThat(confirm(admit(PAY))).isNotDone();

        barrier.complete(view());
        barrier = new CompletableFuture<>();
        assertThat(confirm(denied)).isNotDone();
    }

    @Test
    void auditsEveryChangeUnderAccessControlAndOtherwiseOnlyGrants() {
        assertThat(isAudited(ApiRequestKind.REGISTER)).isTrue();

        apply(new SetClosed(false));

        assertThat(isAudited(ApiRequestKind.REGISTER)).isFalse();
        assertThat(isAudited(ApiRequestKind.GRANT)).isTrue();
    }

    @Test
    void theCapOnAuditedDenialsSparesTheFailuresOfAuthorizedCallers(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("audit.log");
        auth = AuthServices.of(
                AuthFixtures.OPEN,
                AuthFixtures.NO_RATE_LIMITS,
                NodeConfigs.with("audit: {file: '" + file + "'}").audit(),
                new ManualClock());
        admission = new AdmissionControl(readiness, auth, log.views(), timeout -> barrier, (caller, action) -> {});
        apply(new SetClosed(false));

        for (int i = 0; i < 100; i++) {
            var unused = admission
                    .audit(admit(PAY), () -> "a change")
                    .track(CompletableFuture.failedFuture(AdmissionControl.stopping()), any -> OptionalLong.empty());
        }
        auth.audit().flush();

        assertThat(Files.readAllLines(file)).hasSize(100);
    }

    private boolean isAudited(ApiRequestKind action) {
        AtomicBoolean described = new AtomicBoolean();
        admission
                .audit(admission.admit(PAY, action), () -> Boolean.toString(described.getAndSet(true)))
                .track(CompletableFuture.completedFuture(""), any -> OptionalLong.empty())
                .join();
        return described.get();
    }

    private void assertNotServing(NotServingException.Reason reason, ReadConsistencyParameters read) {
        assertThatThrownBy(() -> admission.admitRead(PAY, ApiRequestKind.READ, read))
                .isInstanceOfSatisfying(
                        NotServingException.class, e -> assertThat(e.reason()).isEqualTo(reason));
    }

    private CompletableFuture<CatalogView> confirm(AdmittedRequest ticket) {
        return admission.confirmedView(ticket, Duration.ofSeconds(1));
    }

    private AdmittedRequest admit(ApiCaller caller) {
        return admission.admit(caller, ApiRequestKind.READ, NEED);
    }

    private static ApiCaller withToken(String token) {
        return new ApiCaller(
                AuthFixtures.ADDRESS, Duration.ofSeconds(10), RequestCredentials.of(List.of("Bearer " + token), null));
    }

    private AdmissionControl admission(RateLimitConfig limits) {
        auth = AuthFixtures.auth(AuthFixtures.OPEN, limits, new ManualClock());
        return new AdmissionControl(readiness, auth, log.views(), timeout -> barrier, (caller, action) -> {});
    }

    private void apply(Command command) {
        log.submit(WritePriority.LEAVE, AuthFixtures.byOperator(command), Duration.ZERO)
                .join();
    }

    private CatalogView view() {
        return log.views().current();
    }
}
