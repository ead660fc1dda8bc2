package io.serviceregistry.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.serviceregistry.client.internal.admin.Token;
import io.serviceregistry.client.testkit.ScriptedNode;
import io.serviceregistry.client.testkit.TestResponses;
import io.serviceregistry.client.testkit.TokenCaptureInterceptor;
import io.serviceregistry.proto.v1.GetInstanceRequest;
import io.serviceregistry.proto.v1.KeepAliveRequest;
import io.serviceregistry.proto.v1.KeepAliveResponse;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.WatchRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the client against a scripted node that verifies tokens, over a real socket. */
@Timeout(180)
class ClientAccessControlIntegrationTest {
    // exceeds the test timeout, so denials must fail fast
    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final ServiceQuery PAYMENTS = ServiceQuery.of("payments");
    private static final InstanceSpec P1 = InstanceSpec.of("payments", "p1", "http://10.0.0.7:8080")
            .withLease(LeasePolicy.ofTtl(Duration.ofSeconds(1)));
    private static final StatusRuntimeException DENIED =
            TestResponses.notApplied(Status.Code.PERMISSION_DENIED, "PERMISSION_DENIED");

    private volatile String token = "first";
    private final ScriptedNode node = new ScriptedNode("n1", server -> server.intercept(new TokenCaptureInterceptor()));
    private final RegistryClient client = builder().token(() -> token).build();
    private final List<AccessRefusedException> refusals = new CopyOnWriteArrayList<>();

    /** The ways in which a node can deny a renewal. */
    enum Denial {
        END_OF_STREAM,
        WHOLE_REQUEST,
        ONE_LEASE
    }

    @AfterEach
    void close() {
        client.close();
        node.close();
    }

    @ParameterizedTest
    @EnumSource
    void tokenRotationDoesNotDisturbARegistration(Denial denial) {
        Registration registration = keepRegistered();
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(
                        () -> assertThat(node.received(KeepAliveRequest.class)).isNotEmpty());

        token = "second";
        allowOnly("second", denial);
        long before = client.stats().leases().renewed();

        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(
                        () -> assertThat(client.stats().leases().renewed()).isGreaterThan(before + 1));
        assertThat(refusals).isEmpty();
        assertThat(registration.refusal()).isEmpty();
        assertThat(node.received(RegisterRequest.class)).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource
    void deniedRenewalsAreReportedOnceAndResumeWhenPermitted(Denial denial) {
        Registration registration = keepRegistered();
        RegistrationState registered = registration.awaitRegistered(TIMEOUT);

        allowOnly("another", denial);
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(refusals).isNotEmpty());
        node.script(node::defaultResponse);

        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
            assertThat(registration.refusal()).isEmpty();
            assertThat(registration.state()).isEqualTo(registered);
        });
        assertThat(refusals).hasSize(1);
    }

    @Test
    void waitsFailOnDenialAndSucceedOncePermitted() {
        node.script(request -> DENIED);
        Registration registration = keepRegistered();
        ServiceView view = client.view(ViewQuery.of("payments"));

        assertThatThrownBy(() -> registration.awaitRegistered(TIMEOUT)).isInstanceOf(PermissionDeniedException.class);
        assertThatThrownBy(registration.registered()::join).hasCauseInstanceOf(PermissionDeniedException.class);
        assertThatThrownBy(() -> view.awaitSynced(TIMEOUT)).isInstanceOf(PermissionDeniedException.class);
        assertThatThrownBy(view.synced()::join).hasCauseInstanceOf(PermissionDeniedException.class);
        assertThat(view.current().source()).isEqualTo(ServiceSnapshot.Source.NONE);

        node.script(node::defaultResponse);
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
            assertThat(registration.registered()).succeedsWithin(TIMEOUT);
            assertThat(view.synced()).succeedsWithin(TIMEOUT);
        });
    }

    @Test
    void denialAfterAnIndeterminateAttemptIsIndeterminate() {
        node.script(request -> node.received(RegisterRequest.class).size() == 1
                ? TestResponses.indeterminate(Status.Code.DEADLINE_EXCEEDED, "INDETERMINATE")
                : DENIED);

        assertThatThrownBy(() -> client.register(P1))
                .isInstanceOf(IndeterminateException.class)
                .hasCauseInstanceOf(PermissionDeniedException.class);
    }

    @Test
    void tokenFileChangeAppliesToTheNextCallUnlessEmpty(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("token"), "first");
        allowOnly("second", Denial.END_OF_STREAM);
        try (RegistryClient ofFile = builder().tokenFile(file).build()) {
            assertThatThrownBy(() -> ofFile.discover(PAYMENTS)).isInstanceOf(UnauthenticatedException.class);
            Files.writeString(file, "\uFEFF second\r\n");
            assertThat(ofFile.discover(PAYMENTS).instances()).isEmpty();
            Files.writeString(file, "");
            assertThat(ofFile.discover(PAYMENTS).instances()).isEmpty();
        }
    }

    @Test
    void callerWithoutReadPermissionIsNotFencedByItsOwnRegistration() {
        node.script(request -> {
            if (!(request instanceof RegisterRequest)) {
                return request instanceof GetInstanceRequest ? DENIED : node.defaultResponse(request);
            }
            return switch (node.received(RegisterRequest.class).size()) {
                case 1 -> TestResponses.indeterminate(Status.Code.FAILED_PRECONDITION, "REQUEST_TOO_OLD");
                case 2 -> TestResponses.notApplied(Status.Code.ALREADY_EXISTS, "INSTANCE_EXISTS");
                default -> node.defaultResponse(request);
            };
        });

        assertThat(keepRegistered().awaitRegistered(TIMEOUT).leaseId()).isPositive();
        assertThat(node.received(GetInstanceRequest.class))
                .as("the client reads again, as it may have the permission by now")
                .hasSizeGreaterThan(1);
    }

    @Test
    void namespaceWatchResyncsAfterATokenChange() {
        client.watch(WatchQuery.of()).awaitSynced(TIMEOUT);

        token = "second";
        node.stop();
        node.restart();

        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(node.received(WatchRequest.class))
                        .filteredOn(request -> !request.hasResume())
                        .hasSize(2));
    }

    @Test
    void messagesNeverContainTheToken() {
        Token secret = Token.generate("ana");
        token = secret.text() + "\nmore";

        assertThatThrownBy(() -> client.discover(PAYMENTS))
                .isInstanceOf(UnauthenticatedException.class)
                .hasMessageNotContaining(secret.text());
        assertThatThrownBy(() -> builder().tokenFile(Path.of(secret.text()))).hasMessageNotContaining(secret.text());
        assertThat(secret + " " + secret.grant(List.of())).doesNotContain(secret.text());
        assertThat(node.received(Object.class)).isEmpty();
    }

    private void allowOnly(String valid, Denial denial) {
        node.script(request -> {
            if (TokenCaptureInterceptor.current().equals("Bearer " + valid)) {
                return node.defaultResponse(request);
            }
            if (denial == Denial.END_OF_STREAM || !(request instanceof KeepAliveRequest renewals)) {
                return TestResponses.notApplied(Status.Code.UNAUTHENTICATED, "UNAUTHENTICATED");
            }
            KeepAliveResponse.Builder response = ((KeepAliveResponse) node.defaultResponse(request)).toBuilder();
            if (denial == Denial.WHOLE_REQUEST) {
                response.setError(io.serviceregistry.proto.v1.ErrorReason.ERROR_REASON_PERMISSION_DENIED);
            } else {
                response.addExceptionsBuilder()
                        .setLeaseId(renewals.getLeaseIds(0))
                        .setStatus(io.serviceregistry.proto.v1.RenewalStatus.RENEWAL_STATUS_DENIED);
            }
            return response.build();
        });
    }

    private Registration keepRegistered() {
        return client.keepRegistered(P1, RegistrationOptions.DEFAULT.withListener(new RegistrationListener() {
            @Override
            public void refused(AccessRefusedException refusal) {
                refusals.add(refusal);
            }
        }));
    }

    private RegistryClient.Builder builder() {
        return RegistryClient.builder()
                .addresses(node.address())
                .learnMembers(false)
                .callDeadline(TIMEOUT)
                .attemptTimeout(TIMEOUT);
    }
}
