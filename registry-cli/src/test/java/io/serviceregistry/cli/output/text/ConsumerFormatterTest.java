package io.serviceregistry.cli.output.text;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.cli.output.ColorMode;
import io.serviceregistry.cli.output.json.ConsumerJson;
import io.serviceregistry.client.ConsumerPage;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that the text and the JSON of {@code consumers} report every gap. */
class ConsumerFormatterTest {
    @Test
    void theServiceOfAConsumerIsMarkedAsSelfReported() {
        var row =
                new ConsumerPage.Usage("anonymous", "10.0.0.1", "grpc", 1, Duration.ZERO, false, "", List.of("n1"), "");
        var named = new ConsumerPage.Usage(
                "anonymous", "10.0.0.1", "grpc", 1, Duration.ZERO, false, "", List.of("n1"), "orders");
        var page = new ConsumerPage(null, List.of(row, named), List.of(), Duration.ZERO, true, "", "");

        assertThat(String.join("\n", ConsumerFormatter.table(page).lines(ColorMode.PLAIN)))
                .containsPattern("SELF-REPORTED.*\n.* -\n.* orders");
        assertThat(ConsumerJson.of("default", "ledger", page).findValuesAsText("reported_service"))
                .containsExactly("null", "orders");
    }

    @ParameterizedTest
    @CsvSource({
        "COMPLETE, 60, '', '', ''",
        "COMPLETE, 5, '', '', n2 started only 5m ago",
        "UNREACHABLE, 0, '', '', n2 did not respond",
        "UNSUPPORTED, 0, '', '', n2 runs an older release",
        "OVERFLOWED, 60, '', '', n2 has reached its memory limit",
        "COMPLETE, 60, west, '', the cluster west",
        "COMPLETE, 60, '', token, raise --limit"
    })
    void aListIsCompleteOnlyWithoutAWarning(
            ConsumerPage.Coverage status, int minutes, String home, String nextPage, String warning) {
        var node = new ConsumerPage.NodeReport("n2", status, Duration.ofMinutes(minutes));
        var page = new ConsumerPage(null, List.of(), List.of(node), Duration.ofHours(1), true, home, nextPage);

        assertThat(ConsumerFormatter.notices(page))
                .hasSize(warning.isEmpty() ? 0 : 1)
                .allMatch(line -> line.contains(warning));
        assertThat(ConsumerJson.of("default", "ledger", page).get("complete").asBoolean())
                .isEqualTo(warning.isEmpty());
    }
}
