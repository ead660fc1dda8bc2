package io.serviceregistry.examples.registration;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.client.RegistrationState;
import io.serviceregistry.client.RegistrationState.Registered;
import io.serviceregistry.client.RegistrationState.Registering;
import io.serviceregistry.client.RegistrationState.Unreachable;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RegistrationReporterTest {

    private final List<String> lines = new ArrayList<>();
    private final RegistrationReporter reporter = new RegistrationReporter(lines::add);

    @Test
    void printsEachStateChange() {
        transition(
                new Registering(0),
                new Registered(7, 1),
                new Unreachable(7, 1, Instant.EPOCH),
                new Registered(7, 1),
                new Registering(7),
                new Registered(8, 3));
        assertThat(lines)
                .containsExactly(
                        "registered, lease 7",
                        "the registry is unreachable; still serving",
                        "the registry is back, lease 7",
                        "lease 7 is unknown to the registry; registering again",
                        "registered again, lease 8");
    }

    @Test
    void completesOnlyIfTheProcessMustExit() {
        transition(
                new Registering(0), new Registered(7, 1), new Unreachable(7, 1, Instant.EPOCH), new Registered(7, 1));
        assertThat(reporter.finalState()).isNotDone();

        RegistrationState fenced = new RegistrationState.Fenced(7);
        transition(new Registered(7, 1), fenced);
        assertThat(reporter.finalState()).isCompletedWithValue(fenced);
        assertThat(lines).last().asString().contains("another process");
    }

    private void transition(RegistrationState... states) {
        for (int i = 1; i < states.length; i++) {
            reporter.stateChanged(states[i - 1], states[i]);
        }
    }
}
