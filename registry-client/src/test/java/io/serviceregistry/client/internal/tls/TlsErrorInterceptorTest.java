package io.serviceregistry.client.internal.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchIOException;

import io.grpc.Status;
import io.serviceregistry.node.testkit.RealSocketErrors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.HashSet;
import org.junit.jupiter.api.Test;

class TlsErrorInterceptorTest {

    private final TlsErrorInterceptor plaintext = new TlsErrorInterceptor("n1:7401", false, new HashSet<>());

    @Test
    void aResetDuringTheFirstWriteSuggestsTls() throws IOException {
        try (SocketChannel channel = RealSocketErrors.resetChannel()) {
            IOException reset = catchIOException(() -> {
                while (true) {
                    channel.write(ByteBuffer.allocate(1));
                }
            });

            assertThat(plaintext.explain(Status.UNAVAILABLE.withCause(reset)).getDescription())
                    .contains("if the node requires TLS");
        }
    }

    @Test
    void aRefusedConnectionDoesNotSuggestTls() {
        Status refused = Status.UNAVAILABLE.withCause(RealSocketErrors.refusedConnection());

        assertThat(plaintext.explain(refused)).isSameAs(refused);
    }
}
