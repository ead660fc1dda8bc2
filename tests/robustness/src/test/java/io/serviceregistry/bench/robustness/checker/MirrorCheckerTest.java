package io.serviceregistry.bench.robustness.checker;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.serviceregistry.bench.cluster.GuaranteeViolation;
import io.serviceregistry.bench.history.proto.HistoryHeader;
import io.serviceregistry.bench.history.proto.Operation;
import io.serviceregistry.bench.history.proto.Outcome;
import io.serviceregistry.bench.history.proto.WatchPiece;
import io.serviceregistry.bench.robustness.history.HistoryOp;
import io.serviceregistry.bench.robustness.history.OperationHistory;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoverResponse;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.InstanceKey;
import io.serviceregistry.proto.v1.InstanceSpec;
import io.serviceregistry.proto.v1.LeasePolicy;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.ResponseHeader;
import io.serviceregistry.proto.v1.WatchChanges;
import io.serviceregistry.proto.v1.WatchEvent;
import io.serviceregistry.proto.v1.WatchEventKind;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import io.serviceregistry.testkit.Unchecked;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Plants violations in a small history. The remote registers orders/a at revision 1 (acknowledged at 1 s), the unexported private/p at
 * revision 2 (2 s), and orders/b at revision 3 (3 s).
 */
class MirrorCheckerTest {
    private static final long FOUNDING_ID = 7;
    private static final MirrorChecker.Link LINK =
            new MirrorChecker.Link("west", FOUNDING_ID, "orders"::equals, Duration.ofSeconds(30));
    private static final Instance A = instance("orders", "a", 1);
    private static final Instance P = instance("private", "p", 2);
    private static final Instance B = instance("orders", "b", 3);

    private final ExpectedWatchEvents remote = new ExpectedWatchEvents(0, Map.of());
    private final List<HistoryOp> operations = new ArrayList<>();
    private final List<WatchPiece> watch = new ArrayList<>();
    private final List<MirrorChecker.Uptime> uptimes = new ArrayList<>();

    @BeforeEach
    void writeToTheRemote() {
        for (Instance instance : List.of(A, P, B)) {
            long revision = instance.getModifiedRevision();
            remote.add(revision, List.of(joined(instance)));
            add(
                    HistoryOp.Kind.REGISTER,
                    RegisterRequest.getDefaultInstance(),
                    1_000 * revision - 1,
                    operation -> operation.setRevision(revision));
        }
        read(1_500, "orders", header(1, 100), A);
    }

    @Test
    void acceptsReadsThatLagWithinTheirAge() {
        read(4_000, "orders", header(1, 1_001), A);
        read(4_000, "orders", header(3, 0), A, B);
        read(4_000, "private", header(3, 0));
        read(60_000, "orders", header(1, 58_000).setStale(true), A);
        read(70_000, "orders", header(1, 3_155_760_000_000L).setAgeUnknown(true).setStale(true), A);
        assertThat(check().isClean()).isTrue();
    }

    @Test
    void aWriteToAnUnexportedServiceNeedNotAdvanceTheMirror() {
        read(2_500, "orders", header(1, 0), A);
        assertThat(violations()).isEmpty();
    }

    @Test
    void reportsAMissingInstance() {
        read(4_000, "orders", header(3, 0), A);
        assertThat(violations()).containsExactly("MirrorMatchesRemote");
    }

    @Test
    void reportsAnInstanceFromALaterRevision() {
        read(4_000, "orders", header(2, 2_000), A, B);
        assertThat(violations()).containsExactly("MirrorMatchesRemote");
    }

    @Test
    void reportsAChangedField() {
        read(4_000, "orders", header(3, 0), A, B.toBuilder().setHeld(true).build());
        assertThat(violations()).containsExactly("MirrorMatchesRemote");
    }

    @Test
    void reportsAnAgeThatIsTooLow() {
        read(4_000, "orders", header(1, 999), A);
        assertThat(violations()).containsExactly("MirrorReportsAge");
    }

    @Test
    void reportsWrongLabels() {
        read(60_000, "orders", header(3, 31_000), A, B);
        read(60_000, "orders", header(3, 0).setStale(true), A, B);
        read(60_000, "orders", header(3, 0).setCluster("east"), A, B);
        assertThat(violations()).containsExactly("MirrorReportsAge", "MirrorReportsAge", "MirrorReportsAge");
    }

    @Test
    void reportsAServiceWithoutAGrant() {
        read(4_000, "private", header(3, 0), P);
        assertThat(violations()).containsExactly("OnlyExportedServices");
    }

    @Test
    void reportsAFailedReadOnlyIfItsNodeWasRunning() {
        add(
                HistoryOp.Kind.DISCOVER,
                request("orders"),
                5_000,
                operation -> operation.setOutcome(Outcome.OUTCOME_INDETERMINATE).setReason("NOT_READY"));
        uptimes.add(new MirrorChecker.Uptime("n1", 0, nanos(4_000)));
        uptimes.add(new MirrorChecker.Uptime("n2", 0, nanos(6_000)));
        assertThat(violations()).isEmpty();

        uptimes.add(new MirrorChecker.Uptime("n1", 0, nanos(6_000)));
        assertThat(violations()).containsExactly("MirrorSurvivesPartition");
    }

    @Test
    void reportsAnInstanceThatIsDroppedWithinItsTtlAfterADataLoss() {
        read(20_000, "orders", header(3, 0), A, B);
        read(21_000, "orders", header(1, 0).setFoundingId(8), A, B);
        read(30_000, "orders", header(1, 0).setFoundingId(8));
        assertThat(violations()).isEmpty();

        read(29_000, "orders", header(1, 0).setFoundingId(8), B);
        assertThat(violations()).containsExactly("MirrorSurvivesDataLoss");
    }

    @Test
    void acceptsAWatchThatSkipsTheRevisionsOfUnexportedServices() {
        watch(changes(0, 1, A), changes(2, 3, B));
        assertThat(violations()).isEmpty();
    }

    @Test
    void reportsAWatchThatMissesAChange() {
        watch(changes(2, 3, B));
        assertThat(violations()).containsExactly("Reliable");
    }

    @Test
    void reportsAWatchThatDeliversAnUnexportedService() {
        watch(changes(0, 3, A, P, B));
        assertThat(violations()).containsExactly("Reliable, Unique, Filtered");
    }

    @Test
    void aHistoryWithoutReadsIsNotClean() {
        operations.removeIf(op -> !op.kind().isWrite());
        assertThat(check().isClean()).isFalse();
    }

    private List<String> violations() {
        return check().violations().stream().map(GuaranteeViolation::promise).toList();
    }

    private RobustnessReport check() {
        OperationHistory history = new OperationHistory(
                HistoryHeader.getDefaultInstance(), operations, new TreeMap<>(Map.of(1, watch)), List.of(), false);
        return Unchecked.get(() -> MirrorChecker.check(history, remote, LINK, uptimes));
    }

    private void read(long atMillis, String service, ResponseHeader.Builder header, Instance... instances) {
        DiscoverResponse response = DiscoverResponse.newBuilder()
                .setHeader(header)
                .addAllInstances(List.of(instances))
                .build();
        add(
                HistoryOp.Kind.DISCOVER,
                request(service),
                atMillis,
                operation -> operation.setResponse(response.toByteString()));
    }

    /** Adds an operation on node n1 that takes 1 ms. */
    private void add(HistoryOp.Kind kind, Message request, long atMillis, UnaryOperator<Operation.Builder> result) {
        Operation.Builder operation = kind.newOperation(request)
                .setNode("n1")
                .setCallNanos(nanos(atMillis))
                .setReturnNanos(nanos(atMillis + 1))
                .setOutcome(Outcome.OUTCOME_OK);
        operations.add(new HistoryOp(result.apply(operation).build(), kind));
    }

    private void watch(WatchResponse... responses) {
        WatchRequest request = WatchRequest.newBuilder().setCluster("west").build();
        watch.add(WatchPiece.newBuilder().setOpened(request.toByteString()).build());
        for (WatchResponse response : responses) {
            watch.add(
                    WatchPiece.newBuilder().setReceived(response.toByteString()).build());
        }
    }

    private static WatchResponse changes(long from, long to, Instance... instances) {
        WatchChanges.Builder changes =
                WatchChanges.newBuilder().setFromRevision(from).setToRevision(to);
        Stream.of(instances).map(MirrorCheckerTest::joined).forEach(changes::addEvents);
        return WatchResponse.newBuilder().setChanges(changes).build();
    }

    private static WatchEvent joined(Instance instance) {
        return WatchEvent.newBuilder()
                .setKind(WatchEventKind.WATCH_EVENT_KIND_JOINED)
                .setRevision(instance.getModifiedRevision())
                .setKey(instance.getSpec().getKey())
                .setInstance(instance)
                .build();
    }

    private static DiscoverRequest request(String service) {
        return DiscoverRequest.newBuilder()
                .setCluster("west")
                .setService(service)
                .build();
    }

    private static ResponseHeader.Builder header(long revision, long ageMillis) {
        return ResponseHeader.newBuilder()
                .setCluster("west")
                .setFoundingId(FOUNDING_ID)
                .setRevision(revision)
                .setAgeMillis(ageMillis);
    }

    private static Instance instance(String service, String id, long revision) {
        return Instance.newBuilder()
                .setSpec(InstanceSpec.newBuilder()
                        .setKey(InstanceKey.newBuilder()
                                .setNamespace("default")
                                .setService(service)
                                .setInstanceId(id))
                        .setLease(LeasePolicy.newBuilder().setTtlMillis(10_000)))
                .setHealthy(true)
                .setModifiedRevision(revision)
                .build();
    }

    private static long nanos(long millis) {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }
}
