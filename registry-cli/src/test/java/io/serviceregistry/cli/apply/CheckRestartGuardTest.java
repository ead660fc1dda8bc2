package io.serviceregistry.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.cli.apply.PlannedChange.Action;
import io.serviceregistry.cli.apply.file.ApplyFileReader;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the plan for a changed check, on clusters that do and do not keep a result across a change of timing. */
class CheckRestartGuardTest {

    private static final ApplySet SET = new ApplySet("shop");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            http: /, successes: 2      | secret   | false | UPDATE   | false
            http: /, successes: 2      | secret   | true  | UPDATE   | true
            http: /, successes: 2      | (hidden) | false | UPDATE   | false
            http: /, successes: 2      | (hidden) | true  | CONFLICT | false
            http: /b                   | secret   | false | UPDATE   | true
            http: /b                   | (hidden) | false | CONFLICT | false
            http: /b, initial: passing | secret   | false | UPDATE   | false
            """)
    void thePlanWarnsIfTheInstanceGoesDown(
            String check, String header, boolean timingRestarts, Action action, boolean warns) {
        ChangePlanner planner = new ChangePlanner(List.of(instance("http: /", "(hidden)")));
        PlannedChange change =
                CheckRestartGuard.explain(planner.apply(instance(check, header), SET, false), () -> timingRestarts);

        assertThat(change.action()).isEqualTo(action);
        assertThat(change.reason().contains("DOWN")).isEqualTo(warns);
    }

    private static ManagedResource instance(String check, String header) {
        String text = "services: {service: a, endpoint: 'http://a', check: {%s, headers: {X-Key: %s}}}"
                .formatted(check, header);
        return ApplyFileReader.readStream(text, SET, false).resources().get(0);
    }
}
