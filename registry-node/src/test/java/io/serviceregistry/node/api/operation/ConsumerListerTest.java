package io.serviceregistry.node.api.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.api.error.TooManyWaitingReadsException;
import io.serviceregistry.node.consumer.NodeConsumerReport;
import io.serviceregistry.node.consumer.NodeConsumerReport.Coverage;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.protocol.grpc.GrpcApiFixture;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.ManualReadiness;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests listings while another member does not respond. */
class ConsumerListerTest {
    private final CompletableFuture<NodeConsumerReport> peer = new CompletableFuture<>();
    private final List<Duration> timeouts = new ArrayList<>();
    private final ConsumerLister lister = new ConsumerLister(
            GrpcApiFixture.CLUSTER,
            "n1",
            AuthFixtures.open(new ManualReadiness()),
            (node, range, timeout) -> {
                timeouts.add(timeout);
                return peer;
            },
            Runnable::run);

    @Test
    void waitingListingsAreLimitedAndEndBeforeTheCallersDeadline() {
        List<CompletableFuture<ConsumerLister.Page>> waiting =
                Stream.generate(this::list).limit(ConsumerLister.MAX_CONCURRENT).toList();
        assertThatThrownBy(list()::join).hasCauseInstanceOf(TooManyWaitingReadsException.class);
        assertThat(timeouts).containsOnly(Duration.ofMillis(500));

        peer.completeExceptionally(new TimeoutException());

        assertThat(waiting).allMatch(CompletableFuture::isDone);
        assertThat(list().join().nodes())
                .extracting(NodeConsumerReport::coverage)
                .containsExactly(Coverage.COMPLETE, Coverage.UNREACHABLE);
    }

    @ParameterizedTest
    @CsvSource({"COMPLETE, UNSUPPORTED", "UNREACHABLE, UNREACHABLE"})
    void aNodeThatSendsNoRequestCountsIsNamed(Coverage reported, Coverage listed) {
        peer.complete(new NodeConsumerReport("n2", reported, 5, List.of()));

        assertThat(lister.topCallers(AuthFixtures.anonymous(Duration.ofSeconds(1)), 0)
                        .join()
                        .nodes())
                .extracting(NodeConsumerReport::coverage)
                .containsExactly(Coverage.COMPLETE, listed);
    }

    @ParameterizedTest
    @CsvSource({
        "COMPLETE, 60, '', true",
        "COMPLETE, 59, '', false",
        "OVERFLOWED, 60, '', false",
        "COMPLETE, 60, west, false"
    })
    void aPageIsCompleteOnlyIfTheHomeClusterCoversTheRetention(
            Coverage coverage, long minutes, String home, boolean complete) {
        var node = new NodeConsumerReport("n1", coverage, minutes * 60_000, List.of());
        var page =
                new ConsumerLister.Page(new CatalogView(StateImage.empty()), List.of(), List.of(node), true, home, "");

        assertThat(page.isComplete()).isEqualTo(complete);
    }

    private CompletableFuture<ConsumerLister.Page> list() {
        return lister.page(AuthFixtures.anonymous(Duration.ofSeconds(1)), new ServiceKey("default", "ledger"), 0, "");
    }
}
