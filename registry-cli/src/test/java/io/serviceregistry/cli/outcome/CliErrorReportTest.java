package io.serviceregistry.cli.outcome;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.client.ErrorDetails;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.Outcome;
import io.serviceregistry.client.RegistryException;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CliErrorReportTest {

    @ParameterizedTest
    @CsvSource({
        "INVALID_FIELD, 2",
        "INSTANCE_NOT_FOUND, 3",
        "LEASE_UNKNOWN, 3",
        "OVERRIDE_NOT_FOUND, 3",
        "NO_LEADER, 4",
        "NO_QUORUM, 4",
        "NOT_READY, 4",
        "STATE_DIVERGED, 4",
        "UNREACHABLE, 4",
        "OVERLOADED, 4",
        "TOO_MANY_WATCHES, 4",
        "REVISION_IN_FUTURE, 2",
        "LEASE_REPLACED, 6",
        "INSTANCE_EXISTS, 1",
        "REVISION_MISMATCH, 1",
        "SERVICE_NOT_HELD, 1",
        "MEMBER_NOT_FOUND, 3",
        "MEMBERSHIP_REFUSED, 1"
    })
    void mapsErrorReasonsToExitCodes(ErrorReason reason, int exitCode) {
        RegistryException failure = failure(reason, Outcome.NOT_APPLIED, Map.of());
        assertThat(CliErrorReport.of(failure).exitCode().number()).isEqualTo(exitCode);
    }

    @Test
    void indeterminateOutcomeIsNotReportedAsUnavailable() {
        RegistryException failure = failure(ErrorReason.UNREACHABLE, Outcome.INDETERMINATE, Map.of());
        assertThat(CliErrorReport.of(failure).exitCode()).isEqualTo(CliExitCode.INDETERMINATE);
    }

    @Test
    void jsonIncludesTheServersErrorDetails() {
        RegistryException failure = failure(
                ErrorReason.INVALID_FIELD,
                Outcome.NOT_APPLIED,
                Map.of("field", "instance.weight", "value", "0", "rule", "1..1000000", "outcome", "not_applied"));
        assertThat(CliErrorReport.of(failure).json()).hasToString("""
                        {"error":{"reason":"INVALID_FIELD","message":"refused","exit_code":2,"field":"instance.weight",\
                        "outcome":"not_applied","rule":"1..1000000","value":"0"}}""");
    }

    @Test
    void lineIncludesTheCauseOfAConnectionFailure() {
        RegistryException failure = new RegistryException(
                "Discover at localhost:1: io exception\nsecond line",
                new ErrorDetails(ErrorReason.UNREACHABLE, Outcome.NOT_APPLIED, true, Map.of()),
                new IOException("io exception", new IOException("Connection refused")));
        assertThat(CliErrorReport.of(failure).line())
                .isEqualTo("registryctl: Discover at localhost:1: io exception (Connection refused)");
    }

    @Test
    void timeoutSuggestsTheTimeoutOption() {
        RegistryException timeout = new RegistryException(
                "Status at localhost:1: no response within 10 s",
                new ErrorDetails(ErrorReason.UNREACHABLE, Outcome.NOT_APPLIED, true, Map.of()),
                null);
        assertThat(CliErrorReport.of(timeout).line())
                .isEqualTo(
                        "registryctl: Status at localhost:1: no response within 10 s; --timeout sets how long to wait");
    }

    @Test
    void aRemoteThatRequiresTlsDoesNotSuggestTheCaOfTheLocalCluster() {
        RegistryException failure = new RegistryException(
                "cannot read from the cluster west: west1:7401 requires TLS",
                new ErrorDetails(ErrorReason.REMOTE_CHECK_FAILED, Outcome.NOT_APPLIED, false, Map.of()),
                null);
        assertThat(CliErrorReport.of(failure).line()).endsWith("requires TLS");
    }

    @Test
    void lineBreakInAValueDoesNotTruncateTheMessage() {
        RegistryException failure = new RegistryException(
                "service: payments\r (expected: 1..128 bytes of [A-Za-z0-9._-])",
                new ErrorDetails(ErrorReason.INVALID_FIELD, Outcome.NOT_APPLIED, false, Map.of()),
                null);
        assertThat(CliErrorReport.of(failure).line())
                .isEqualTo("registryctl: service: payments\\r (expected: 1..128 bytes of [A-Za-z0-9._-])");
        assertThat(CliErrorReport.of(new IllegalArgumentException("address: a\nb (expected: host:port)"))
                        .line())
                .isEqualTo("registryctl: address: a\\nb (expected: host:port)");
    }

    @Test
    void illegalArgumentsAreUsageErrors() {
        assertThat(CliErrorReport.of(new IllegalArgumentException("weight: 0 (expected: > 0)"))
                        .exitCode())
                .isEqualTo(CliExitCode.USAGE);
    }

    private static RegistryException failure(ErrorReason reason, Outcome outcome, Map<String, String> details) {
        return new RegistryException("refused", new ErrorDetails(reason, outcome, false, details), null);
    }
}
