package io.serviceregistry.cli.chaos.application;

import java.util.Locale;

/** Whether the application survived a fault or a run. */
public enum ApplicationVerdict {
    PASSED,
    FAILED,
    /** The run is incomplete, the baseline failed, the registry violated a guarantee, or the user named neither services nor a probe. */
    NOT_JUDGED;

    public String id() {
        return name().toLowerCase(Locale.ROOT);
    }

    public String text() {
        return name().replace('_', ' ');
    }
}
