package io.serviceregistry.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class CallThreadsTest {
    private static final String DISCOVER = "registry.v1.DiscoveryService/Discover";

    private final CallThreads threads = new CallThreads(renewal -> {}, other -> {}, () -> 0);

    @Test
    void aSignatureIsNeverCheckedOnTheThreadOfAConnection() {
        assertThat(executorOf(DISCOVER, showing("Bearer reg_shop_secret"))).isNull();
        assertThat(executorOf(DISCOVER, showing("Bearer eyJh.eyJz.c2ln"))).isSameAs(threads.pool());
    }

    @Test
    void aTokenOfTheRegistryDoesNotHideASignatureBeforeIt() {
        assertThat(executorOf(DISCOVER, showing("Bearer eyJh.eyJz.c2ln", "Bearer reg_shop_secret")))
                .isSameAs(threads.pool());
    }

    @Test
    void aRequestIsNeverInflatedThere() {
        assertThat(executorOf(DISCOVER, encoded("gzip"))).isSameAs(threads.pool());
        assertThat(executorOf(DISCOVER, encoded("identity", "gzip"))).isSameAs(threads.pool());
        assertThat(executorOf(DISCOVER, encoded("identity"))).isNull();
    }

    @Test
    void otherReadsDoNotStayThere() {
        assertThat(executorOf(DISCOVER, new Metadata())).isNull();
        assertThat(executorOf("registry.v1.DiscoveryService/ListServices", new Metadata()))
                .isSameAs(threads.pool());
    }

    @Test
    void aSignedOrCompressedWriteGoesToThePool() {
        String register = "registry.v1.RegistrationService/Register";

        assertThat(executorOf(register, showing("Bearer eyJh.eyJz.c2ln"))).isSameAs(threads.pool());
        assertThat(executorOf(register, encoded("gzip"))).isSameAs(threads.pool());
    }

    @Test
    void renewalsWaitBehindNothingElse() {
        assertThat(executorOf("registry.v1.RegistrationService/Renew", new Metadata()))
                .isSameAs(threads.renewals());
        assertThat(executorOf("registry.v1.RegistrationService/KeepAlive", new Metadata()))
                .isSameAs(threads.renewals());
    }

    @Test
    void norBehindRenewalsThatAreInflated() {
        assertThat(executorOf("registry.v1.RegistrationService/Renew", encoded("gzip")))
                .isSameAs(threads.pool());
        assertThat(executorOf("registry.v1.RegistrationService/KeepAlive", encoded("gzip")))
                .isSameAs(threads.pool());
        assertThat(executorOf("registry.v1.RegistrationService/KeepAlive", encoded("identity")))
                .isSameAs(threads.renewals());
    }

    private @Nullable Executor executorOf(String method, Metadata headers) {
        return threads.of(method, headers, () -> 0);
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
