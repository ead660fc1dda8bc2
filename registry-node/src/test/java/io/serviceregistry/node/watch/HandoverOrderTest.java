package io.serviceregistry.node.watch;

import static io.serviceregistry.node.testkit.Fixtures.claiming;
import static io.serviceregistry.node.testkit.Fixtures.register;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.feed.ChangeLog;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HandoverOrderTest {
    private final StateMachineDriver registry = StateMachineDriver.started();
    private final ChangeLog log = new ChangeLog(1_000, 1 << 20);
    private final Set<String> tagged = new HashSet<>();
    private long revision = registry.revision();

    /** The limits make the reader send ordinary batches, coalesced ones, and each revision as a lazy batch. */
    @ParameterizedTest
    @CsvSource({"1000, 500", "1, 500", "1000, 1"})
    void noEventLeavesTwoInstancesWithTheTag(int coalesceLag, int maxEvents) {
        ChangeLogReader reader = startReader(coalesceLag, maxEvents);

        apply(register(
                Fixtures.spec("pg/d").toBuilder().tags(List.of("primary")).build()));
        assertThat(read(reader)).containsExactly("d");

        apply(register(claiming("pg/c", "primary")));
        assertThat(read(reader)).containsExactly("c");

        apply(register(claiming("pg/b", "primary")));
        apply(Fixtures.deregister("pg/c", 0));
        assertThat(read(reader)).containsExactly("b");

        apply(register(claiming("pg/e", "primary")));
        apply(Fixtures.deregister("pg/b", 0));
        assertThat(read(reader)).containsExactly("e");

        apply(Fixtures.deregister("pg/e", 0));
        assertThat(read(reader)).containsExactly("d");
    }

    @ParameterizedTest
    @CsvSource({"a, b", "b, a"})
    void aSwapOfTwoTagsIsNotCoalescedIntoAnOverlap(String oldPrimary, String newPrimary) {
        ChangeLogReader reader = startReader(1, 500);
        apply(register(claiming("pg/" + oldPrimary, "primary")));
        apply(register(claiming("pg/" + newPrimary, "standby")));
        assertThat(read(reader)).containsExactly(oldPrimary);

        apply(register(claiming("pg/" + newPrimary, "primary")));
        apply(register(claiming("pg/" + oldPrimary, "standby")));
        assertThat(read(reader)).containsExactly(newPrimary);
    }

    private ChangeLogReader startReader(int coalesceLag, int maxEvents) {
        log.reset(revision);
        return new ChangeLogReader(
                log,
                new WatchFilter("default", new TreeSet<>(), any -> true),
                new WatchBatchLimits(coalesceLag, maxEvents, 1 << 20));
    }

    private void apply(Command command) {
        registry.apply(command);
        log.append(new ChangeSet(registry.revision(), registry.timeMillis(), registry.lastChanges()));
    }

    private Set<String> read(ChangeLogReader reader) {
        while (revision < log.last()) {
            ChangeLogReader.Batch batch = reader.next(revision + 1).orElseThrow();
            batch.events().forEachRemaining(event -> {
                tagged.remove(event.key().instanceId());
                if (event.instance() != null
                        && event.instance().instance().spec().tags().contains("primary")) {
                    tagged.add(event.key().instanceId());
                }
                assertThat(tagged).as("after %s %s", event.kind(), event.key()).hasSizeLessThan(2);
            });
            revision = batch.toRevision();
        }
        return tagged;
    }
}
