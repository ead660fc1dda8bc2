package io.serviceregistry.node.protocol.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CallExecutorSelectorTest {
    private static final String DISCOVER = "registry.v1.DiscoveryService/Discover";

    private final CallExecutorSelector threads = new CallExecutorSelector(renewal -> {}, other -> {}, () -> 0);

    @Test
    void aJwtIsNeverVerifiedOnTheEventLoop() {
        assertThat(executorOf(DISCOVER, withAuthorization("Bearer reg_shop_secret")))
                .isNull();
        assertThat(executorOf(DISCOVER, withAuthorization("Bearer eyJh.eyJz.c2ln")))
                .isSameAs(threads.pool());
    }

    @Test
    void aRegistryTokenDoesNotHideAnEarlierJwt() {
        assertThat(executorOf(DISCOVER, withAuthorization("Bearer eyJh.eyJz.c2ln", "Bearer reg_shop_secret")))
                .isSameAs(threads.pool());
    }

    @Test
    void aRequestIsNeverInflatedOnTheEventLoop() {
        assertThat(executorOf(DISCOVER, encoded("gzip"))).isSameAs(threads.pool());
        assertThat(executorOf(DISCOVER, encoded("identity", "gzip"))).isSameAs(threads.pool());
        assertThat(executorOf(DISCOVER, encoded("identity"))).isNull();
    }

    @Test
    void readsOtherThanLookupsGoToThePool() {
        assertThat(executorOf(DISCOVER, new Metadata())).isNull();
        assertThat(executorOf("registry.v1.DiscoveryService/GetInstance", new Metadata()))
                .isNull();
        assertThat(executorOf("registry.v1.DiscoveryService/ListServices", new Metadata()))
                .isSameAs(threads.pool());
    }

    @Test
    void aWriteWithAJwtOrCompressionGoesToThePool() {
        String register = "registry.v1.RegistrationService/Register";

        assertThat(executorOf(register, withAuthorization("Bearer eyJh.eyJz.c2ln")))
                .isSameAs(threads.pool());
        assertThat(executorOf(register, encoded("gzip"))).isSameAs(threads.pool());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "LockService/AcquireLock",
                "LockService/ReleaseLock",
                "KeyValueService/PutKey",
                "KeyValueService/DeleteKey",
                "KeyValueService/Transact"
            })
    void onlySmallWritesOfLocksAndKeysStayOnTheEventLoop(String method) {
        List<Integer> inline = new ArrayList<>();

        for (int bytes : List.of(256, CallExecutorSelector.MAX_INLINE_BYTES + 1)) {
            threads.of("registry.v1." + method, new Metadata(), () -> bytes).execute(() -> inline.add(bytes));
        }

        assertThat(inline).containsExactly(256);
    }

    @Test
    void renewalsHaveADedicatedExecutor() {
        assertThat(executorOf("registry.v1.RegistrationService/Renew", new Metadata()))
                .isSameAs(threads.renewals());
        assertThat(executorOf("registry.v1.RegistrationService/KeepAlive", new Metadata()))
                .isSameAs(threads.renewals());
    }

    @Test
    void compressedRenewalsGoToThePool() {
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

    private static Metadata withAuthorization(String... authorization) {
        return headers(CallerContext.AUTHORIZATION, authorization);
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
