package io.serviceregistry.client.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the check with the jar names of several packagings. {@code tests/applications} runs it with real libraries. */
class DependencyCheckTest {
    private final Map<String, String> jars = new HashMap<>();
    private final DependencyCheck check = new DependencyCheck(
            name -> Optional.ofNullable(jars.get(name)).map(jar -> "jar:file:/" + jar + "!/" + name + ".class"));

    @ParameterizedTest
    @CsvSource({
        "io/grpc/Status, grpc-api-1.54.2.jar, grpc-api 1.63.0, 1.54.2",
        "io/netty/util/NetUtil, app-9.9.9.jar/!BOOT-INF/lib/netty-common-4.1.99.Final.jar, netty-common 4.1.100, 4.1.99",
        "com/google/protobuf/Message, com.google.protobuf.protobuf-java-3.9.0.jar, protobuf-java 3.25.1, 3.9.0",
        "com/google/protobuf/RuntimeVersion, protobuf-java-4.26.1.jar, protobuf-java 4.28.2, 4.26.1",
        "com/google/protobuf/Message, merged-9.9.9.jar, protobuf-java 3.25.1, an older version"
    })
    void oldLibraryIsRejectedWithBothVersionsAndTheRemedy(String name, String jar, String needed, String found) {
        jars.put(name, jar);
        assertThatIllegalStateException()
                .isThrownBy(check::requireVersions)
                .withMessageContainingAll("needs " + needed, "has " + found, "-bom", "registry-client-shaded");
    }

    @Test
    void versionOfAMergedJarIsIgnored() {
        jars.put("io/grpc/Status", "orders-grpc-api-1.0.0.jar");
        jars.put("io/grpc/ForwardingChannelBuilder2", "orders-grpc-api-1.0.0.jar");
        assertThatNoException().isThrownBy(check::requireVersions);
    }

    @Test
    void mixedGrpcVersionsAreReportedButAccepted() {
        jars.put("io/grpc/Status", "grpc-api-1.63.0.jar");
        jars.put("io/grpc/internal/GrpcUtil", "grpc-core-1.63.0.jar");
        assertThat(check.findMixedGrpc()).isEmpty();

        jars.put("io/grpc/internal/GrpcUtil", "grpc-core-1.100.0.jar");
        assertThat(check.findMixedGrpc()).contains(Map.of("grpc-api", "1.63.0", "grpc-core", "1.100.0"));
        assertThatNoException().isThrownBy(check::requireVersions);
    }
}
