package io.serviceregistry.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.client.testkit.ScriptedNode;
import io.serviceregistry.proto.v1.DeregisterRequest;
import io.serviceregistry.proto.v1.RegisterRequest;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the claim of an exclusive tag against a node that does not know the field, and so does not confirm it. */
class IgnoredClaimIntegrationTest {
    private static final InstanceSpec CLAIMANT =
            InstanceSpec.of("pg", "a", "tcp://10.0.0.1:5432").withExclusiveTags(Set.of("primary"));

    private final ScriptedNode old = new ScriptedNode("n1");
    private final RegistryClient client =
            RegistryClient.builder().addresses(old.address()).build();

    @AfterEach
    void close() {
        client.close();
        old.close();
    }

    @Test
    void theRegistrationIsUndoneAndFails() {
        assertThatThrownBy(() -> client.register(CLAIMANT))
                .isInstanceOf(FeatureLevelTooLowException.class)
                .hasMessage("exclusive tags need feature level 14, and node n1 runs an older version");

        assertThat(old.received(DeregisterRequest.class)).singleElement().matches(undo -> undo.getLeaseId() > 0);
    }

    @Test
    void aRenewedRegistrationIsRejectedAndNotRepeated() {
        Registration registration = client.keepRegistered(CLAIMANT);

        await().untilAsserted(() -> assertThat(registration.state()).isInstanceOf(RegistrationState.Rejected.class));
        assertThat(old.received(RegisterRequest.class)).hasSize(1);
        assertThat(old.received(DeregisterRequest.class)).hasSize(1);
    }
}
