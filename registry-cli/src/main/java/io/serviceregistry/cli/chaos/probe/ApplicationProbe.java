package io.serviceregistry.cli.chaos.probe;

import java.time.Duration;
import java.util.Optional;

/** One way to call the application. Several threads call it at once. */
public interface ApplicationProbe {
    /** How much of a response or of a command's output describes a failure. */
    int MAX_DETAIL_BYTES = 200;

    /** Returns the URL or the command. */
    String description();

    /** Makes one call, and blocks for at most about the timeout. Returns why it failed, or empty if it succeeded. */
    Optional<String> call(Duration timeout) throws InterruptedException;
}
