package io.serviceregistry.node.api.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.api.RecordingWrites;
import io.serviceregistry.node.api.error.InvalidPageTokenException;
import io.serviceregistry.node.api.operation.RecentChangesReader.Page;
import io.serviceregistry.node.api.request.RecentChangesQuery;
import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.replication.WritePriority;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ManualReadiness;
import io.serviceregistry.node.watch.WatchHub;
import io.serviceregistry.node.watch.WatchLimits;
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
    private static final RecentChangesQuery ALL = new RecentChangesQuery("", "", "", List.of(), 0, 0);
    private static final int RETAINED = 10;

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final RecordingWrites log = new RecordingWrites();
    private final WatchHub hub = new WatchHub(
            new WatchLimits(RETAINED, 1 << 20, 1), () -> log.views().current(), Runnable::run, Runnable::run);
    private final RecentChangesReader past = new RecentChangesReader(
            "local",
            new ConsistentViewProvider(
                    deadline -> CompletableFuture.completedFuture(log.views().current()),
                    log.views(),
                    OptionalLong::empty,
                    timer),
            AuthFixtures.open(new ManualReadiness()),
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
        assertThat(changeTexts(page(ALL, 0, "")))
                .containsExactly(
                        "orders/i-1 DEREGISTERED",
                        "payments/i-1 OVERRIDDEN",
                        "orders/i-1 REGISTERED",
                        "payments/i-1 REGISTERED");
    }

    @Test
    void filtersByNameSubstringReasonAndTime() {
        assertThat(changeTexts(page(new RecentChangesQuery("default", "ord", "", List.of(), 0, 0), 0, "")))
                .containsExactly("orders/i-1 DEREGISTERED", "orders/i-1 REGISTERED");
        assertThat(changeTexts(page(new RecentChangesQuery("", "", "-2", List.of(), 0, 0), 0, "")))
                .isEmpty();
        assertThat(changeTexts(page(new RecentChangesQuery("", "", "", List.of(ChangeReason.OVERRIDDEN), 0, 0), 0, "")))
                .containsExactly("payments/i-1 OVERRIDDEN");
        assertThat(changeTexts(page(new RecentChangesQuery("other", "", "", List.of(), 0, 0), 0, "")))
                .isEmpty();
        assertThat(changeTexts(page(new RecentChangesQuery("", "", "", List.of(), Long.MAX_VALUE, 0), 0, "")))
                .isEmpty();
    }

    @Test
    void pagesContainEveryChangeOnceDespiteNewChanges() {
        List<String> all = changeTexts(page(ALL, 0, ""));
        for (int size = 1; size <= all.size(); size++) {
            List<String> found = new ArrayList<>();
            String token = "";
            do {
                Page page = page(ALL, size, token);
                found.addAll(changeTexts(page));
                token = page.nextPageToken();
            } while (!token.isEmpty());
            assertThat(found).as("pages of %s", size).isEqualTo(all);
        }
        String token = page(ALL, 3, "").nextPageToken();
        apply(Fixtures.register("payments/i-2"));
        assertThat(changeTexts(page(ALL, 3, token))).containsExactly("payments/i-1 REGISTERED");
    }

    @Test
    void listsOnlyRetainedChanges() {
        for (int i = 0; i < 2 * RETAINED; i++) {
            apply(Fixtures.register("many/i-" + i));
        }
        Page page = page(ALL, 0, "");
        assertThat(page.changes()).hasSize(RETAINED);
        assertThat(page.nextPageToken()).isEmpty();
        assertThat(page.oldestRevision()).isEqualTo(page.newestRevision() - RETAINED + 1);
        assertThat(page.newestRevision())
                .isEqualTo(log.views().current().image().revision());
    }

    @Test
    void rejectsATokenOfAnotherQuery() {
        String token = page(ALL, 1, "").nextPageToken();
        assertThatThrownBy(() -> page(new RecentChangesQuery("", "orders", "", List.of(), 0, 0), 1, token))
                .isInstanceOf(InvalidPageTokenException.class);
    }

    private void apply(Command command) {
        var unused = log.submit(WritePriority.LEAVE, LoggedCommand.internal(command), Duration.ofSeconds(1));
    }

    private Page page(RecentChangesQuery query, int size, String token) {
        return past.page(AuthFixtures.anonymous(Duration.ofSeconds(5)), query, size, token)
                .join();
    }

    private static List<String> changeTexts(Page page) {
        return page.changes().stream()
                .map(each -> each.change().key().service().service()
                        + '/'
                        + each.change().key().instanceId()
                        + ' '
                        + each.change().reason())
                .toList();
    }
}
