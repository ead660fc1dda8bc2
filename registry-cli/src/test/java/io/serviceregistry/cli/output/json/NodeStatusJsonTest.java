package io.serviceregistry.cli.output.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.cli.testkit.ResponseFixtures;
import io.serviceregistry.proto.v1.NodeRole;
import io.serviceregistry.proto.v1.StateDivergence;
import io.serviceregistry.proto.v1.StatusResponse;
import io.serviceregistry.proto.v1.TlsStatus;
import org.junit.jupiter.api.Test;

class NodeStatusJsonTest {

    private static final StatusResponse FOLLOWER =
            ResponseFixtures.status("n2", NodeRole.NODE_ROLE_FOLLOWER, "n1", 41, "8f0c");

    @Test
    void printsADivergenceWithoutAMajority() {
        StatusResponse diverged = FOLLOWER.toBuilder()
                .setDivergence(StateDivergence.newBuilder().setLogIndex(40).setDigest("aa"))
                .build();
        assertThat(NodeStatusJson.of("a:1", diverged).path("divergence").toString())
                .isEqualTo("{\"log_index\":40,\"digest\":\"aa\",\"majority_digest\":null}");
    }

    @Test
    void printsTheTlsModeOfANewerNodeAsUnrecognized() {
        StatusResponse newer = FOLLOWER.toBuilder()
                .setTls(TlsStatus.newBuilder().setModeValue(99).setCertificateExpiresAtMillis(7))
                .build();
        assertThat(NodeStatusJson.of("a:1", newer).path("tls").toString())
                .startsWith("{\"mode\":\"unrecognized\",\"certificate_expires_at\":\"1970-01-01T00:00:00.007Z\"");
    }
}
