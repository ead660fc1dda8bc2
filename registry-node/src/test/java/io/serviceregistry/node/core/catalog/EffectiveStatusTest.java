package io.serviceregistry.node.core.catalog;

import static io.serviceregistry.node.core.catalog.CheckStatus.CRITICAL;
import static io.serviceregistry.node.core.catalog.CheckStatus.PASSING;
import static io.serviceregistry.node.core.catalog.CheckStatus.WARNING;
import static io.serviceregistry.node.testkit.Fixtures.check;
import static io.serviceregistry.node.testkit.Fixtures.key;
import static io.serviceregistry.node.testkit.Fixtures.spec;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.common.RevisionAndTime;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests how lease expiry, status override, health checks and reported status combine into the effective status. */
class EffectiveStatusTest {
    private static final RevisionAndTime THEN = new RevisionAndTime(1, 1_000);

    @Test
    void isTheReportedStatusByDefault() {
        for (DeclaredInstanceStatus status : DeclaredInstanceStatus.values()) {
            assertThat(of(status, null)).isEqualTo(status.effective());
            assertThat(of(status, null, PASSING)).isEqualTo(status.effective());
        }
    }

    @Test
    void isDownWhenACheckIsCritical() {
        for (DeclaredInstanceStatus status : DeclaredInstanceStatus.values()) {
            assertThat(of(status, null, PASSING, CRITICAL, WARNING)).isEqualTo(EffectiveStatus.DOWN);
        }
    }

    @Test
    void isWarnWhenTheInstanceIsUpAndACheckWarns() {
        assertThat(of(DeclaredInstanceStatus.UP, null, PASSING, WARNING)).isEqualTo(EffectiveStatus.WARN);
        assertThat(of(DeclaredInstanceStatus.DRAINING, null, WARNING)).isEqualTo(EffectiveStatus.DRAINING);
        assertThat(of(DeclaredInstanceStatus.STARTING, null, WARNING)).isEqualTo(EffectiveStatus.STARTING);
    }

    @Test
    void isOnlyMadeWorseByAnOverride() {
        assertThat(of(DeclaredInstanceStatus.UP, DeclaredInstanceStatus.DRAINING, WARNING))
                .isEqualTo(EffectiveStatus.DRAINING);
        assertThat(of(DeclaredInstanceStatus.UP, DeclaredInstanceStatus.UP, WARNING))
                .isEqualTo(EffectiveStatus.WARN);
        assertThat(of(DeclaredInstanceStatus.UP, DeclaredInstanceStatus.DRAINING, CRITICAL))
                .isEqualTo(EffectiveStatus.DOWN);
        for (DeclaredInstanceStatus reported : DeclaredInstanceStatus.values()) {
            for (DeclaredInstanceStatus override : DeclaredInstanceStatus.values()) {
                assertThat(of(reported, override))
                        .isGreaterThanOrEqualTo(reported.effective())
                        .isGreaterThanOrEqualTo(override.effective())
                        .isIn(reported.effective(), override.effective());
            }
        }
    }

    @Test
    void leaseExpiryTakesPrecedence() {
        for (DeclaredInstanceStatus reported : DeclaredInstanceStatus.values()) {
            for (DeclaredInstanceStatus override : DeclaredInstanceStatus.values()) {
                Instance lapsed = instance(reported, List.of()).expired(THEN);
                assertThat(EffectiveStatus.of(lapsed, override(override))).isEqualTo(EffectiveStatus.LAPSED);
            }
        }
    }

    @Test
    void isHealthyWhenUpOrWarn() {
        assertThat(EffectiveStatus.values())
                .filteredOn(EffectiveStatus::healthy)
                .containsExactly(EffectiveStatus.UP, EffectiveStatus.WARN);
    }

    private static EffectiveStatus of(
            DeclaredInstanceStatus reported, @Nullable DeclaredInstanceStatus override, CheckStatus... checks) {
        List<HealthCheck> named = new ArrayList<>();
        for (CheckStatus status : checks) {
            named.add(check("check-" + named.size(), status));
        }
        return EffectiveStatus.of(instance(reported, named), override == null ? null : override(override));
    }

    private static Instance instance(DeclaredInstanceStatus reported, List<HealthCheck> checks) {
        InstanceSpec spec = spec("payments/i-3").withStatus(reported).withChecks(checks);
        return Instance.registered(spec, 1, THEN, ChangeReason.REGISTERED);
    }

    private static StatusOverride override(DeclaredInstanceStatus status) {
        return new StatusOverride(OverrideScope.of(key("payments/i-3")), status, "", "", StatusOverride.NEVER);
    }
}
