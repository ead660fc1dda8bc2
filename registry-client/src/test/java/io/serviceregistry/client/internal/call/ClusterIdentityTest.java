package io.serviceregistry.client.internal.call;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterIdentityTest {

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "the same cluster,                          1005, 1000, east, 1000, true",
        "the same cluster after its upgrade,        5,    0,    east, 1000, true",
        "restored from a backup,                    1005, 1000, new,  2000, true",
        "restored and not founded yet,              1005, 1000, new,  0,    true",
        "another cluster that counts the same ids,  1005, 1000, west, 1001, false",
        "wiped with the clock set back,             1005, 1000, east, 999,  false",
        "another cluster of an earlier version,     5,    0,    west, 0,    false",
        "another upgraded cluster,                  5,    1000, west, 2000, false",
        "wiped and not founded yet,                 5,    1000, east, 0,    false",
    })
    void recognizesALeaseOfClusterEast(
            String scenario, long leaseId, long grantingFounding, String cluster, long founding, boolean shared) {
        ClusterIdentity granting = new ClusterIdentity("east", grantingFounding);

        assertThat(new ClusterIdentity(cluster, founding).sharesLease(leaseId, granting))
                .isEqualTo(shared);
    }
}
