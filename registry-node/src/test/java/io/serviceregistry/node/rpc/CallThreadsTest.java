package io.serviceregistry.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import org.junit.jupiter.api.Test;

class CallThreadsTest {
    private static final String DISCOVER = "registry.v1.DiscoveryService/Discover";

    @Test
    void aSignatureIsNeverCheckedOnTheThreadOfAConnection() {
        assertThat(CallThreads.stays(DISCOVER, showing("Bearer reg_shop_secret")))
                .isTrue();
        assertThat(CallThreads.stays(DISCOVER, showing("Bearer eyJh.eyJz.c2ln")))
                .isFalse();
    }

    @Test
    void onlyLookupsStayThere() {
        assertThat(CallThreads.stays(DISCOVER, new Metadata())).isTrue();
        assertThat(CallThreads.stays("registry.v1.RegistrationService/Register", new Metadata()))
                .isFalse();
    }

    private static Metadata showing(String authorization) {
        Metadata headers = new Metadata();
        headers.put(Callers.AUTHORIZATION, authorization);
        return headers;
    }
}
