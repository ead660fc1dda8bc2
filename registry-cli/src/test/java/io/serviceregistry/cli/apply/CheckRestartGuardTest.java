package io.serviceregistry.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.cli.apply.PlannedChange.Action;
import io.serviceregistry.cli.apply.file.ApplyFileReader;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the plan for a changed check, which keeps its result only across a change of timing. */
class CheckRestartGuardTest {

    private static final ApplySet SET = new ApplySet("shop");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            http: /, successes: 2      | secret   | UPDATE   | false
            http: /, successes: 2      | (hidden) | UPDATE   | false
            http: /b                   | secret   | UPDATE   | true
            http: /b                   | (hidden) | CONFLICT | false
            http: /b, initial: passing | secret   | UPDATE   | false
            """)
    void thePlanWarnsIfTheInstanceGoesDown(String check, String header, Action action, boolean warns) {
        ChangePlanner planner = new ChangePlanner(List.of(instance("http: /", "(hidden)")));
        PlannedChange change = CheckRestartGuard.explain(planner.apply(instance(check, header), SET, false));

        assertThat(change.action()).isEqualTo(action);
        assertThat(change.reason().contains("DOWN")).isEqualTo(warns);
    }

    private static ManagedResource instance(String check, String header) {
        String text = "services: {service: a, endpoint: 'http://a', check: {%s, headers: {X-Key: %s}}}"
                .formatted(check, header);
        return ApplyFileReader.readStream(text, SET, false).resources().get(0);
    }
}
