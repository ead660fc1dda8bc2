package io.serviceregistry.node.core.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import java.util.Collections;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LeaseCommandsTest {
    @Test
    void aRenewalRequiresAscendingIdsWithinTheLimit() {
        assertThat(new RenewLeases(LongStream.range(0, RenewLeases.MAX_LEASES).toArray()).size())
                .isEqualTo(RenewLeases.MAX_LEASES);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> new RenewLeases(
                        LongStream.rangeClosed(0, RenewLeases.MAX_LEASES).toArray()));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new RenewLeases(new long[] {1, 7, 7}))
                .withMessage("leaseIds[2]: 7 (expected: > 7)");
    }

    @Test
    void anExpiryHasALimitedSize() {
        assertThat(expiry(ExpireLeases.MAX_LEASES, 1, 0).leases()).hasSize(ExpireLeases.MAX_LEASES);

        assertThatIllegalArgumentException().isThrownBy(() -> expiry(ExpireLeases.MAX_LEASES + 1, 1, 0));
    }

    @Test
    void onlyARenewalThatDependsOnPermissionsNeedsAnUpgradedCluster() {
        assertThat(new RenewLeases(new long[] {1}).requiredLevel()).isEqualTo(FeatureLevel.FIRST);
        assertThat(new RenewLeases(new long[] {1}, 5).requiredLevel()).isEqualTo(FeatureLevel.ACCESS_CONTROL);
    }

    @Test
    void commandsThatDifferInOneValueAreUnequalAndHaveDifferentFingerprints() {
        List<Command> commands = List.of(
                new RenewLeases(new long[] {1}),
                new RenewLeases(new long[] {2}),
                new RenewLeases(new long[] {1}, 5),
                new RenewLeases(new long[] {1}, 6),
                expiry(1, 1, 0),
                expiry(1, 2, 0),
                expiry(1, 1, 1));

        assertThat(commands).doesNotHaveDuplicates();
        assertThat(commands)
                .map(command -> new Fingerprint(0).add(command).value())
                .doesNotHaveDuplicates();
    }

    private static ExpireLeases expiry(int count, long leaseId, long renewals) {
        return new ExpireLeases(1, Collections.nCopies(count, new LeaseExpiryCandidate(leaseId, renewals)));
    }
}
