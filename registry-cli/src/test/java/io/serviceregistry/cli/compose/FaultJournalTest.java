package io.serviceregistry.cli.compose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FaultJournalTest {
    private static final List<ComposeContainer> PROJECT = List.of(new ComposeContainer(
            "c1", "shop-stock-1", "shop", "stock", "paused", Set.of(), Set.of(), "", Set.of(), 0, 0));

    private final List<String> notices = new ArrayList<>();

    @TempDir
    private Path directory;

    @Test
    void theNextRunRevertsLeftoversOnceAndOnlyInItsProject() throws IOException {
        leave(FaultJournal.Undo.UNPAUSE, "", "c1", "foreign");
        assertThat(recoverWith("")).isTrue();
        assertThat(recoverWith("")).isFalse();
        assertThat(new StubPrograms(directory).invocations("program")).containsExactly("unpause c1");
        assertThat(notices).containsExactly("reverting a fault that an earlier run left in shop-stock-1");
    }

    @Test
    void aFailedStepStaysUntilTheUserHasRevertedTheFault() throws IOException {
        leave(FaultJournal.Undo.UNPAUSE, "", "c1");
        assertThatThrownBy(() -> recoverWith("[ $1 = inspect ] && echo true")).hasMessageContaining("unpause c1");
        assertThat(recoverWith("[ $1 = inspect ] && echo false")).isTrue();
        assertThat(recoverWith("")).isFalse();
    }

    @Test
    void aRuleIsForgottenOnlyIfTheFirewallIsKnownToLackIt() throws IOException {
        leave(FaultJournal.Undo.DELETE_IPV4_RULE, "INPUT -j DROP", "c1");
        assertThatThrownBy(() -> recoverWith("[ $1 = inspect ] && echo 77"))
                .hasMessageContaining("-t 77 -n iptables -w -D INPUT -j DROP");
        assertThat(recoverWith("case $* in inspect*) echo 77 ;; *-S*) ;; *) exit 1 ;; esac"))
                .isTrue();
    }

    @Test
    void aSecondRunIsRejected() throws IOException {
        try (FaultJournal first = journal("")) {
            first.recover(directory, PROJECT, notices::add);
            assertThatThrownBy(() -> recoverWith("")).hasMessageContaining("another chaos run uses the project shop");
        }
    }

    @Test
    void faultsAreRevertedWithoutAStateDirectory() throws IOException {
        try (FaultJournal journal = journal("")) {
            journal.recover(Files.createFile(directory.resolve("file")), PROJECT, notices::add);
            journal.add(FaultJournal.Undo.START, "c1");
            journal.revert();
        }
        assertThat(notices).singleElement().asString().contains("XDG_STATE_HOME");
        assertThat(new StubPrograms(directory).invocations("program")).containsExactly("start c1");
    }

    private void leave(FaultJournal.Undo undo, String arguments, String... containers) throws IOException {
        try (FaultJournal journal = journal("")) {
            journal.recover(directory, PROJECT, notices::add);
            Stream.of(containers).forEach(container -> journal.add(undo, container, arguments));
        }
    }

    private boolean recoverWith(String script) throws IOException {
        try (FaultJournal journal = journal(script)) {
            return journal.recover(directory, PROJECT, notices::add);
        }
    }

    private FaultJournal journal(String script) throws IOException {
        ExternalProgram program = new StubPrograms(directory).program("program", script + '\n');
        return new FaultJournal(program, program);
    }
}
