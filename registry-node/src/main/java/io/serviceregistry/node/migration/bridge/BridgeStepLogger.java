package io.serviceregistry.node.migration.bridge;

import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.protocol.common.ApiErrors;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the steps of a bridge, and logs the outcome of a step only if it differs from the previous one. Not thread-safe. */
public final class BridgeStepLogger {
    private static final Logger LOG = LoggerFactory.getLogger(BridgeStepLogger.class);
    private static final String RECOVERED = "has recovered";

    /** Maximum number of skipped entries that one log line names. */
    private static final int MAX_NAMED_ENTRIES = 20;

    /** A step of a synchronization round. Returns a description of each entry that it skipped. */
    public interface Step {
        List<String> run() throws IOException;
    }

    private final Map<String, String> outcomes = new HashMap<>();

    /** Runs a step whose success is logged only after a problem. */
    public void attempt(String name, Step step) {
        var unused = attempt(name, RECOVERED, step);
    }

    /** Runs a step, and returns false if it failed. */
    public boolean attempt(String name, String success, Step step) {
        try {
            List<String> skipped = step.run();
            if (skipped.isEmpty()) {
                logIfChanged(LOG::info, name, success);
            } else {
                String named = String.join("; ", skipped.subList(0, Math.min(skipped.size(), MAX_NAMED_ENTRIES)));
                logIfChanged(LOG::warn, name, "skipped " + skipped.size() + " entries, such as " + named);
            }
            return true;
        } catch (IOException | RuntimeException | Error e) { // the scheduler would silently cancel all later rounds
            logIfChanged(LOG::warn, name, "failed and will be retried: " + ApiErrors.cause(e));
            return false;
        }
    }

    private void logIfChanged(Consumer<String> log, String name, String outcome) {
        String previous = Objects.requireNonNullElse(outcomes.put(name, outcome), RECOVERED);
        if (!outcome.equals(previous) && !Thread.currentThread().isInterrupted()) {
            log.accept(MessageEscaper.escapeMessage(name + ' ' + outcome));
        }
    }
}
