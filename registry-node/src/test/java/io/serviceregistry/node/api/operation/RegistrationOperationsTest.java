package io.serviceregistry.node.api.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.api.RecordingWrites;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.operation.RegistrationOperations.Registered;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.RequestIdGenerator;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.command.DeregisterInstance;
import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.catalog.command.RegisterInstance.Condition;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.replication.WritePriority;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ManualReadiness;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RegistrationOperationsTest {
    private static final ApiCaller CALLER = AuthFixtures.anonymous(Duration.ofSeconds(2));

    private final RecordingWrites log = new RecordingWrites();
    private final AdmissionControl admission = AuthFixtures.open(new ManualReadiness());
    private final RegistrationOperations registrations = new RegistrationOperations(
            new ApiCommandSubmitter(
                    log, log.views(), new RequestIdGenerator("n1", new SplittableRandom(1), log.views()), admission),
            log,
            admission,
            AuthFixtures::unknownHost);

    @Test
    void appliesDefaultsToOmittedFields() {
        Registered registered = register(15_000, 60_000);
        InstanceSpec spec = ((RegisterInstance) log.lastCommand()).spec();
        assertThat(spec.key()).isEqualTo(InstanceKey.of("default", "payments", "i-1"));
        assertThat(spec.weight()).isEqualTo(100);
        assertThat(spec.status()).isEqualTo(DeclaredInstanceStatus.UP);
        assertThat(spec.ttlMillis()).isEqualTo(15_000);
        assertThat(spec.removeAfterMillis()).isEqualTo(60_000);
        assertThat(registered.ttlMillis()).isEqualTo(15_000);
        assertThat(log.last().lane()).isEqualTo(WritePriority.REGISTRATION);
    }

    @Test
    void cleansTheReasonOfADeregistrationInsteadOfRejectingIt() {
        assertThat(crash("a\r\n\u001bb \uD83D." + "\uD83D\uDE00".repeat(300)).reasonRecorded())
                .isTrue();
        assertThat(((DeregisterInstance) log.lastCommand()).reason())
                .isEqualTo("a   b  ." + "\uD83D\uDE00".repeat(247));
    }

    @Test
    void deregistersWithoutTheReasonBelowItsFeatureLevelAndSaysSo() {
        log.startOverAt(FeatureLevel.DEREGISTRATION_REASONS - 1);

        assertThat(crash("exit code 3").reasonRecorded()).isFalse();
        assertThat(log.lastCommand()).isEqualTo(new DeregisterInstance(Fixtures.key("payments/i-1"), 0));
    }

    private RegistrationOperations.Deregistered crash(String reason) {
        register(15_000, 60_000);
        return registrations
                .deregister(CALLER, null, new DeregisterInstance(Fixtures.key("payments/i-1"), 0, reason, true))
                .join();
    }

    @Test
    void rejectsAnUnpairedSurrogate() {
        // Nodes would diverge: the receiving node would store the surrogate, and the others would read a question mark
        // from the log.
        UpdateInstance update = new UpdateInstance(
                Fixtures.key("payments/i-1"), 0, 0, null, Fixtures.metadata("name", "broken \uD83D"), null, 0);
        assertThatThrownBy(() -> registrations.update(CALLER, null, update))
                .isInstanceOfSatisfying(
                        FieldValidationException.class,
                        invalid -> assertThat(invalid.field()).isEqualTo("metadata.entries.value"));
        assertThat(log.submitted()).isEmpty();
    }

    @Test
    void acceptsALeaseWithoutTtlOrRemoval() {
        assertThat(register(InstanceSpec.NO_TTL, InstanceSpec.NEVER_REMOVE).ttlMillis())
                .isZero();
        InstanceSpec spec = ((RegisterInstance) log.lastCommand()).spec();
        assertThat(spec.ttlMillis()).isEqualTo(InstanceSpec.NO_TTL);
        assertThat(spec.removeAfterMillis()).isEqualTo(InstanceSpec.NEVER_REMOVE);
    }

    @ParameterizedTest
    @CsvSource({
        "STARTING, REGISTRATION",
        "UP, REGISTRATION",
        "DOWN, LEAVE",
        "OUT_OF_SERVICE, LEAVE",
        "DRAINING, LEAVE",
        ", REGISTRATION"
    })
    void prioritizesDrainingAndDeregistrationOverRegistration(
            @Nullable DeclaredInstanceStatus status, WritePriority lane) {
        register(15_000, 60_000);
        UpdateInstance update = new UpdateInstance(Fixtures.key("payments/i-1"), 0, 0, status, null, null, 7);
        registrations.update(CALLER, null, update).join();
        assertThat(log.last().lane()).isEqualTo(lane);

        registrations.deregister(CALLER, null, Fixtures.key("payments/i-1"), 0).join();
        assertThat(log.last().lane()).isEqualTo(WritePriority.LEAVE);
    }

    @Test
    void acceptsLeaseIdsInAnyOrder() {
        long first = register(15_000, 60_000).leaseId();
        long second = register(15_000, 60_000).leaseId();
        CommandOutcome.Renewed renewed = registrations
                .renew(CALLER, new long[] {99, second, first})
                .join()
                .exceptions();
        assertThat(renewed).isEqualTo(new CommandOutcome.Renewed(List.of(), List.of(first), List.of(99L)));
    }

    private Registered register(long ttlMillis, long removeAfterMillis) {
        InstanceSpec.Builder draft = InstanceSpec.builder(InstanceKey.of("", "payments", "i-1"))
                .ttlMillis(ttlMillis)
                .removeAfterMillis(removeAfterMillis);
        return registrations.register(CALLER, null, draft, Condition.NONE, 0).join();
    }
}
