package io.serviceregistry.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import org.junit.jupiter.api.Test;

class CallThreadsTest {
    private static final String DISCOVER = "registry.v1.DiscoveryService/Discover";

    private final CallThreads threads = new CallThreads(renewal -> {}, other -> {});

    @Test
    void aSignatureIsNeverCheckedOnTheThreadOfAConnection() {
        assertThat(threads.of(DISCOVER, showing("Bearer reg_shop_secret"))).isNull();
        assertThat(threads.of(DISCOVER, showing("Bearer eyJh.eyJz.c2ln"))).isSameAs(threads.pool());
    }

    @Test
    void aTokenOfTheRegistryDoesNotHideASignatureBeforeIt() {
        assertThat(threads.of(DISCOVER, showing("Bearer eyJh.eyJz.c2ln", "Bearer reg_shop_secret")))
                .isSameAs(threads.pool());
    }

    @Test
    void aRequestIsNeverInflatedThere() {
        assertThat(threads.of(DISCOVER, encoded("gzip"))).isSameAs(threads.pool());
        assertThat(threads.of(DISCOVER, encoded("identity", "gzip"))).isSameAs(threads.pool());
        assertThat(threads.of(DISCOVER, encoded("identity"))).isNull();
    }

    @Test
    void onlyLookupsStayThere() {
        assertThat(threads.of(DISCOVER, new Metadata())).isNull();
        assertThat(threads.of("registry.v1.RegistrationService/Register", new Metadata()))
                .isSameAs(threads.pool());
    }

    @Test
    void renewalsWaitBehindNothingElse() {
        assertThat(threads.of("registry.v1.RegistrationService/Renew", new Metadata()))
                .isSameAs(threads.renewals());
        assertThat(threads.of("registry.v1.RegistrationService/KeepAlive", new Metadata()))
                .isSameAs(threads.renewals());
    }

    @Test
    void norBehindRenewalsThatAreInflated() {
        assertThat(threads.of("registry.v1.RegistrationService/Renew", encoded("gzip")))
                .isSameAs(threads.pool());
        assertThat(threads.of("registry.v1.RegistrationService/KeepAlive", encoded("gzip")))
                .isSameAs(threads.pool());
        assertThat(threads.of("registry.v1.RegistrationService/KeepAlive", encoded("identity")))
                .isSameAs(threads.renewals());
    }

    private static Metadata showing(String... authorization) {
        return headers(Callers.AUTHORIZATION, authorization);
    }

    private static Metadata encoded(String... encodings) {
        return headers(Metadata.Key.of("grpc-encoding", Metadata.ASCII_STRING_MARSHALLER), encodings);
    }

    private static Metadata headers(Metadata.Key<String> key, String... values) {
        Metadata headers = new Metadata();
        for (String value : values) {
            headers.put(key, value);
        }
        return headers;
    }
}
