package io.serviceregistry.node.federation.importer;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.channel.ConnectTimeoutException;
import io.serviceregistry.node.mirror.LinkFailure;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;

/** Covers the failures that a test on loopback cannot cause. The cluster tests of mirrors cover the others. */
class LinkFailureClassifierTest {
    private final LinkFailureClassifier classifier =
            new LinkFailureClassifier(MirrorFixture.remote("west:7401", ""), "west:7401", "default", false);

    @Test
    void namesAnUnknownHostAndAConnectionTimeout() {
        assertThat(classify(Status.UNAVAILABLE.withCause(new UnknownHostException()))
                        .message())
                .startsWith("west:7401 has an unknown host name");
        assertThat(classify(Status.UNAVAILABLE.withCause(new ConnectTimeoutException()))
                        .message())
                .contains("timed out");
    }

    @Test
    void doesNotBlameTlsIfAPlaintextConnectionIsClosedAtOnce() {
        LinkFailure failure = classify(Status.UNAVAILABLE);

        assertThat(failure.kind()).isEqualTo(LinkFailure.Kind.UNREACHABLE);
        assertThat(failure.message()).contains("if it is a proxy", "if the remote requires TLS");
    }

    @Test
    void neverQuotesTheTextOfAnError() {
        for (Status.Code code : Status.Code.values()) {
            assertThat(classify(code.toStatus().withDescription("evil").withCause(new IllegalStateException("evil")))
                            .message())
                    .doesNotContain("evil");
        }
    }

    @Test
    void recognizesAMessageThatIsTooLargeOnceDecompressed() {
        Status tooLarge = Status.RESOURCE_EXHAUSTED.withDescription("Decompressed gRPC message exceeds maximum size 1");

        assertThat(classify(Status.CANCELLED.withCause(tooLarge.asRuntimeException()))
                        .message())
                .contains("too large");
    }

    private LinkFailure classify(Status status) {
        return classifier.classify(status, new Metadata());
    }
}
