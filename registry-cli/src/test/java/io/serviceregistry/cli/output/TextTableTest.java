package io.serviceregistry.cli.output;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.serviceregistry.cli.output.TextTable.Cell;
import org.junit.jupiter.api.Test;

class TextTableTest {

    private final TextTable table = new TextTable("ID", "STATUS", "ZONE")
            .row(Cell.of("payments-1"), new Cell("UP", TerminalColorRole.GOOD), Cell.of(""))
            .row(Cell.of("p2"), new Cell("LAPSED", TerminalColorRole.BAD), Cell.of("a"));

    @Test
    void alignsColumnsAndLeavesNoSpacesAtTheEnd() {
        assertThat(table.lines(ColorMode.PLAIN))
                .containsExactly("ID          STATUS  ZONE", "payments-1  UP", "p2          LAPSED  a");
    }

    @Test
    void coloursDoNotCountForTheWidth() {
        assertThat(table.lines(ColorMode.COLOURED))
                .containsExactly(
                        "\u001b[1mID          STATUS  ZONE\u001b[0m",
                        "payments-1  \u001b[32mUP\u001b[0m",
                        "p2          \u001b[31mLAPSED\u001b[0m  a");
    }

    @Test
    void escapesLineBreaksAndControlCharacters() {
        assertThat(new TextTable("REASON").row("moved\r\n\u001b[2Jby \u00fc").lines(ColorMode.PLAIN))
                .containsExactly("REASON", "moved\\r\\n\\u001b[2Jby \u00fc");
    }

    @Test
    void rejectsARowWithTheWrongNumberOfCells() {
        assertThatIllegalArgumentException().isThrownBy(() -> table.row("one")).withMessageContaining("expected: 3");
    }
}
