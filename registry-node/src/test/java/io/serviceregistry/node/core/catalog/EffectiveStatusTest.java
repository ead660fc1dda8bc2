package io.serviceregistry.node.core.catalog;

import static io.serviceregistry.node.core.catalog.CheckStatus.CRITICAL;
import static io.serviceregistry.node.core.catalog.CheckStatus.PASSING;
import static io.serviceregistry.node.core.catalog.CheckStatus.WARNING;
import static io.serviceregistry.node.testkit.Fixtures.check;
import static io.serviceregistry.node.testkit.Fixtures.key;
import static io.serviceregistry.node.testkit.Fixtures.spec;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.common.ChangeStamp;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests how lease expiry, status override, health checks and reported status combine into the effective status. */
class EffectiveStatusTest {
    private static final ChangeStamp THEN = new ChangeStamp(1, 1_000);

    @Test
    void isTheReportedStatusByDefault() {
        for (DeclaredStatus status : DeclaredStatus.values()) {
            assertThat(of(status, null)).isEqualTo(status.effective());
            assertThat(of(status, null, PASSING)).isEqualTo(status.effective());
        }
    }

    @Test
    void isDownWhenACheckIsCritical() {
        for (DeclaredStatus status : DeclaredStatus.values()) {
            assertThat(of(status, null, PASSING, CRITICAL, WARNING)).isEqualTo(EffectiveStatus.DOWN);
        }
    }

    @Test
    void isWarnWhenTheInstanceIsUpAndACheckWarns() {
        assertThat(of(DeclaredStatus.UP, null, PASSING, WARNING)).isEqualTo(EffectiveStatus.WARN);
        assertThat(of(DeclaredStatus.DRAINING, null, WARNING)).isEqualTo(EffectiveStatus.DRAINING);
        assertThat(of(DeclaredStatus.STARTING, null, WARNING)).isEqualTo(EffectiveStatus.STARTING);
    }

    @Test
    void isOnlyMadeWorseByAnOverride() {
        assertThat(of(DeclaredStatus.UP, DeclaredStatus.DRAINING, WARNING)).isEqualTo(EffectiveStatus.DRAINING);
        assertThat(of(DeclaredStatus.UP, DeclaredStatus.UP, WARNING)).isEqualTo(EffectiveStatus.WARN);
        assertThat(of(DeclaredStatus.UP, DeclaredStatus.DRAINING, CRITICAL)).isEqualTo(EffectiveStatus.DOWN);
        for (DeclaredStatus reported : DeclaredStatus.values()) {
            for (DeclaredStatus override : DeclaredStatus.values()) {
                assertThat(of(reported, override))
                        .isGreaterThanOrEqualTo(reported.effective())
                        .isGreaterThanOrEqualTo(override.effective())
                        .isIn(reported.effective(), override.effective());
            }
        }
    }

    @Test
    void leaseExpiryTakesPrecedence() {
        for (DeclaredStatus reported : DeclaredStatus.values()) {
            for (DeclaredStatus override : DeclaredStatus.values()) {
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
            DeclaredStatus reported, @Nullable DeclaredStatus override, CheckStatus... checks) {
        List<HealthCheck> named = new ArrayList<>();
        for (CheckStatus status : checks) {
            named.add(check("check-" + named.size(), status));
        }
        return EffectiveStatus.of(instance(reported, named), override == null ? null : override(override));
    }

    private static Instance instance(DeclaredStatus reported, List<HealthCheck> checks) {
        InstanceSpec spec = spec("payments/i-3").withStatus(reported).withChecks(checks);
        return Instance.registered(spec, 1, THEN, ChangeReason.REGISTERED);
    }

    private static StatusOverride override(DeclaredStatus status) {
        return new StatusOverride(OverrideScope.of(key("payments/i-3")), status, "", "", StatusOverride.NEVER);
    }
}
