package io.serviceregistry.node.api.operation;

import static io.serviceregistry.node.testkit.ErrorConditions.errorCode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.api.FixedConsensusView;
import io.serviceregistry.node.api.RecordingWrites;
import io.serviceregistry.node.api.message.ResponseHeaderMapper;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.protocol.grpc.GrpcApiFixture;
import io.serviceregistry.node.replication.WritePriority;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ManualReadiness;
import io.serviceregistry.node.watch.WatchHub;
import io.serviceregistry.node.watch.WatchLimits;
import io.serviceregistry.proto.v1.ChangeReason;
import io.serviceregistry.proto.v1.ListChangesRequest;
import io.serviceregistry.proto.v1.ListChangesResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RecentChangesReaderTest {
    private static final int RETAINED = 10;

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final RecordingWrites log = new RecordingWrites();
    private final WatchHub hub = new WatchHub(
            new WatchLimits(RETAINED, 1 << 20, 1), () -> log.views().current(), Runnable::run, Runnable::run);
    private final RecentChangesReader past = new RecentChangesReader(
            "local",
            new AuthorizedCatalogReader(
                    new ConsistentViewProvider(
                            deadline -> CompletableFuture.completedFuture(
                                    log.views().current()),
                            log.views(),
                            OptionalLong::empty,
                            timer),
                    AuthFixtures.open(new ManualReadiness())),
            new ResponseHeaderMapper(GrpcApiFixture.CLUSTER, FixedConsensusView.leader("n1"), () -> 0),
            hub.history());

    RecentChangesReaderTest() {
        log.setListeners(changes -> hub.onChanges(List.of(changes), log.views().current()), hub::onReset);
        apply(Fixtures.register("payments/i-1"));
        apply(Fixtures.register("orders/i-1"));
        apply(Fixtures.override("payments/i-1", DeclaredInstanceStatus.DOWN));
        apply(Fixtures.deregister("orders/i-1", 0));
    }

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    @Test
    void listsNewestFirst() {
        assertThat(changeTexts(page(all(), 0, "")))
                .containsExactly(
                        "orders/i-1 DEREGISTERED",
                        "payments/i-1 OVERRIDDEN",
                        "orders/i-1 REGISTERED",
                        "payments/i-1 REGISTERED");
    }

    @Test
    void filtersByNameSubstringReasonAndTime() {
        assertThat(changeTexts(page(all().setNamespace("default").setService("ord"), 0, "")))
                .containsExactly("orders/i-1 DEREGISTERED", "orders/i-1 REGISTERED");
        assertThat(changeTexts(page(all().setInstanceId("-2"), 0, ""))).isEmpty();
        assertThat(changeTexts(page(all().addReasons(ChangeReason.CHANGE_REASON_OVERRIDDEN), 0, "")))
                .containsExactly("payments/i-1 OVERRIDDEN");
        assertThat(changeTexts(page(all().setNamespace("other"), 0, ""))).isEmpty();
        assertThat(changeTexts(page(all().setSinceMillis(Long.MAX_VALUE), 0, "")))
                .isEmpty();
    }

    @Test
    void pagesContainEveryChangeOnceDespiteNewChanges() {
        List<String> all = changeTexts(page(all(), 0, ""));
        for (int size = 1; size <= all.size(); size++) {
            List<String> found = new ArrayList<>();
            String token = "";
            do {
                ListChangesResponse page = page(all(), size, token);
                found.addAll(changeTexts(page));
                token = page.getNextPageToken();
            } while (!token.isEmpty());
            assertThat(found).as("pages of %s", size).isEqualTo(all);
        }
        String token = page(all(), 3, "").getNextPageToken();
        apply(Fixtures.register("payments/i-2"));
        assertThat(changeTexts(page(all(), 3, token))).containsExactly("payments/i-1 REGISTERED");
    }

    @Test
    void listsOnlyRetainedChanges() {
        for (int i = 0; i < 2 * RETAINED; i++) {
            apply(Fixtures.register("many/i-" + i));
        }
        ListChangesResponse page = page(all(), 0, "");
        assertThat(page.getChangesList()).hasSize(RETAINED);
        assertThat(page.getNextPageToken()).isEmpty();
        assertThat(page.getOldestRevision()).isEqualTo(page.getNewestRevision() - RETAINED + 1);
        assertThat(page.getNewestRevision())
                .isEqualTo(log.views().current().image().revision());
    }

    @Test
    void rejectsATokenOfAnotherQuery() {
        String token = page(all(), 1, "").getNextPageToken();
        assertThatThrownBy(() -> page(all().setService("orders"), 1, token))
                .has(errorCode(ErrorCode.INVALID_PAGE_TOKEN));
    }

    private void apply(Command command) {
        var unused = log.submit(WritePriority.LEAVE, LoggedCommand.internal(command), Duration.ofSeconds(1));
    }

    private static ListChangesRequest.Builder all() {
        return ListChangesRequest.newBuilder();
    }

    private ListChangesResponse page(ListChangesRequest.Builder query, int size, String token) {
        var request = query.setPageSize(size).setPageToken(token).build();
        return past.listChanges(AuthFixtures.anonymous(Duration.ofSeconds(5)), request)
                .join()
                .get();
    }

    private static List<String> changeTexts(ListChangesResponse page) {
        return page.getChangesList().stream()
                .map(each -> each.getKey().getService()
                        + '/'
                        + each.getKey().getInstanceId()
                        + ' '
                        + each.getReason().name().replace("CHANGE_REASON_", ""))
                .toList();
    }
}
