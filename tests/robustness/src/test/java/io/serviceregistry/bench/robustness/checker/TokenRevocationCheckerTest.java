package io.serviceregistry.bench.robustness.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.bench.cluster.GuaranteeViolation;
import io.serviceregistry.bench.history.proto.Operation;
import io.serviceregistry.bench.history.proto.Outcome;
import io.serviceregistry.bench.history.proto.TokenUse;
import io.serviceregistry.bench.history.proto.TokenUse.Kind;
import io.serviceregistry.bench.robustness.history.HistoryWriter;
import io.serviceregistry.proto.v1.Consistency;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.ReadOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each test adds records to a valid history, in which a token's revocation is requested at 900 ms and acknowledged at 1,000 ms. */
@SuppressWarnings("NullAway.Init") // set before each test
class TokenRevocationCheckerTest {
    private static final long MILLI = 1_000_000;

    @TempDir
    private Path directory;

    private HistoryWriter history;

    @BeforeEach
    void recordAValidHistory() throws IOException {
        history = new HistoryWriter(directory.resolve("test.history"), "test");
        use(Kind.KIND_WRITE, "n1", 100, 110, "");
        use(Kind.KIND_REVOCATION, "n2", 900, 920, "UNAVAILABLE");
        use(Kind.KIND_REVOCATION, "n1", 980, 1_000, "");
        use(Kind.KIND_WRITE, "n1", 1_001, 1_010, "UNAUTHENTICATED");
        use(Kind.KIND_WATCHING, "n1", 100, 1_040, "PERMISSION_CHANGED");
        read("n1", 1_100, 1_110, Consistency.CONSISTENCY_LINEARIZABLE);
        read("n1", 1_600, 1_610, Consistency.CONSISTENCY_LINEARIZABLE);
    }

    @Test
    void acceptsAndCountsAValidHistory() throws IOException {
        assertThat(violatedGuarantees()).isEmpty();
        assertThat(counts())
                .contains(
                        "tokens revoked: 1",
                        "calls started afterwards: rejected=1",
                        "watches closed: 1, the slowest after 40 ms");
    }

    @ParameterizedTest
    @EnumSource(names = {"KIND_WRITE", "KIND_RENEWAL", "KIND_READ", "KIND_WATCH"})
    void detectsSuccessAfterRevocationOnAPartitionedNode(Kind kind) throws IOException {
        use(kind, "n2", 1_001, 1_010, "");
        assertThat(violatedGuarantees()).containsExactly("RevokedMeansRefused");
    }

    @Test
    void concurrentCallsMaySucceedOrFail() throws IOException {
        use(Kind.KIND_READ, "n1", 999, 5_000, "");
        use(Kind.KIND_READ, "n1", 800, 901, "UNAUTHENTICATED");
        assertThat(violatedGuarantees()).isEmpty();
    }

    @Test
    void detectsRejectionBeforeRevocation() throws IOException {
        use(Kind.KIND_READ, "n2", 800, 899, "UNAUTHENTICATED");
        assertThat(violatedGuarantees()).containsExactly("Linearizable");
    }

    @ParameterizedTest
    @ValueSource(strings = {"PERMISSION_CHANGED", "DEADLINE_EXCEEDED"})
    void detectsAWatchOpenForOverOneSecond(String reason) throws IOException {
        use(Kind.KIND_WATCHING, "n1", 100, 2_001, reason);
        assertThat(violatedGuarantees()).containsExactly("RevokedMeansRefused");
    }

    @Test
    void aNodeWithoutQuorumMayCloseWatchesLate() throws IOException {
        read("n2", 1_001, 1_002, Consistency.CONSISTENCY_LINEARIZABLE);
        read("n2", 1_600, 1_610, Consistency.CONSISTENCY_LOCAL);
        read("n2", 1_700, 4_000, Consistency.CONSISTENCY_LINEARIZABLE);
        use(Kind.KIND_WATCHING, "n2", 100, 4_000, "PERMISSION_CHANGED");
        assertThat(violatedGuarantees()).isEmpty();
        assertThat(counts()).contains("watches on nodes without quorum: 1");
    }

    private void use(Kind kind, String node, long fromMillis, long toMillis, String reason) {
        history.add(TokenUse.newBuilder()
                .setWho("token:t")
                .setKind(kind)
                .setNode(node)
                .setCallNanos(fromMillis * MILLI)
                .setReturnNanos(toMillis * MILLI)
                .setReason(reason));
    }

    private void read(String node, long fromMillis, long toMillis, Consistency consistency) {
        history.add(Operation.newBuilder()
                .setNode(node)
                .setCallNanos(fromMillis * MILLI)
                .setReturnNanos(toMillis * MILLI)
                .setOutcome(Outcome.OUTCOME_OK)
                .setDiscover(DiscoverRequest.newBuilder()
                        .setRead(ReadOptions.newBuilder().setConsistency(consistency))
                        .build()
                        .toByteString()));
    }

    private RobustnessReport check() throws IOException {
        history.close();
        return CheckHistoryCommand.check(directory);
    }

    private List<String> counts() throws IOException {
        return check().text()
                .lines()
                .map(line -> line.strip().replaceFirst("  +", ": "))
                .toList();
    }

    private List<String> violatedGuarantees() throws IOException {
        return check().violations().stream().map(GuaranteeViolation::promise).toList();
    }
}
