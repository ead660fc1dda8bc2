package io.serviceregistry.node.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.model.ChangeReason;
import io.serviceregistry.node.core.model.Status;
import io.serviceregistry.node.replication.Lane;
import io.serviceregistry.node.service.PastChanges.Page;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.Gates;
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

class PastChangesTest {
    private static final ChangesQuery ALL = new ChangesQuery("", "", "", List.of(), 0, 0);
    private static final int KEPT = 10;

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final RecordingWrites log = new RecordingWrites();
    private final WatchHub hub =
            new WatchHub(new WatchLimits(KEPT, 1 << 20, 1), () -> log.views().current(), Runnable::run, Runnable::run);
    private final PastChanges past = new PastChanges(
            "local",
            new ReadConsistency(
                    deadline -> CompletableFuture.completedFuture(log.views().current()),
                    log.views(),
                    OptionalLong::empty,
                    timer),
            Gates.open(new ManualReadiness()),
            hub.history());

    PastChangesTest() {
        log.tell(changes -> hub.changed(List.of(changes)), hub::restored);
        apply(Fixtures.register("payments/i-1"));
        apply(Fixtures.register("orders/i-1"));
        apply(Fixtures.override("payments/i-1", Status.DOWN));
        apply(Fixtures.deregister("orders/i-1", 0));
    }

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    @Test
    void theNewestComesFirst() {
        assertThat(told(page(ALL, 0, "")))
                .containsExactly(
                        "orders/i-1 DEREGISTERED",
                        "payments/i-1 OVERRIDDEN",
                        "orders/i-1 REGISTERED",
                        "payments/i-1 REGISTERED");
    }

    @Test
    void whatIsAskedForIsFoundByPartsOfNamesAndByReason() {
        assertThat(told(page(new ChangesQuery("default", "ord", "", List.of(), 0, 0), 0, "")))
                .containsExactly("orders/i-1 DEREGISTERED", "orders/i-1 REGISTERED");
        assertThat(told(page(new ChangesQuery("", "", "-2", List.of(), 0, 0), 0, "")))
                .isEmpty();
        assertThat(told(page(new ChangesQuery("", "", "", List.of(ChangeReason.OVERRIDDEN), 0, 0), 0, "")))
                .containsExactly("payments/i-1 OVERRIDDEN");
        assertThat(told(page(new ChangesQuery("other", "", "", List.of(), 0, 0), 0, "")))
                .isEmpty();
        assertThat(told(page(new ChangesQuery("", "", "", List.of(), Long.MAX_VALUE, 0), 0, "")))
                .isEmpty();
    }

    @Test
    void pagesHoldEveryChangeOnceWhateverIsAddedMeanwhile() {
        List<String> all = told(page(ALL, 0, ""));
        for (int size = 1; size <= all.size(); size++) {
            List<String> found = new ArrayList<>();
            String token = "";
            do {
                Page page = page(ALL, size, token);
                found.addAll(told(page));
                token = page.nextPageToken();
            } while (!token.isEmpty());
            assertThat(found).as("pages of %s", size).isEqualTo(all);
        }
        String token = page(ALL, 3, "").nextPageToken();
        apply(Fixtures.register("payments/i-2"));
        assertThat(told(page(ALL, 3, token))).containsExactly("payments/i-1 REGISTERED");
    }

    @Test
    void itEndsWhereTheNodeKeepsNoMore() {
        for (int i = 0; i < 2 * KEPT; i++) {
            apply(Fixtures.register("many/i-" + i));
        }
        Page page = page(ALL, 0, "");
        assertThat(page.changes()).hasSize(KEPT);
        assertThat(page.nextPageToken()).isEmpty();
        assertThat(page.oldestRevision()).isEqualTo(page.newestRevision() - KEPT + 1);
        assertThat(page.newestRevision())
                .isEqualTo(log.views().current().image().revision());
    }

    @Test
    void aTokenIsOfItsQuestion() {
        String token = page(ALL, 1, "").nextPageToken();
        assertThatThrownBy(() -> page(new ChangesQuery("", "orders", "", List.of(), 0, 0), 1, token))
                .isInstanceOf(InvalidPageTokenException.class);
    }

    private void apply(Command command) {
        var unused = log.submit(Lane.LEAVE, LoggedCommand.internal(command), Duration.ofSeconds(1));
    }

    private Page page(ChangesQuery query, int size, String token) {
        return past.page(Gates.anonymous(Duration.ofSeconds(5)), query, size, token)
                .join();
    }

    private static List<String> told(Page page) {
        return page.changes().stream()
                .map(each -> each.change().key().service().service()
                        + '/'
                        + each.change().key().instanceId()
                        + ' '
                        + each.change().reason())
                .toList();
    }
}
