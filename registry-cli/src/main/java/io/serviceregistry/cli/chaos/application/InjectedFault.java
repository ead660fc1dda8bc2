package io.serviceregistry.cli.chaos.application;

import io.serviceregistry.cli.compose.ComposeContainer;
import io.serviceregistry.cli.compose.ContainerFault;
import java.util.List;

/**
 * One fault of a run.
 *
 * @param containers the containers of the application that it hits
 */
public record InjectedFault(
        int number, ContainerFault kind, OutageEvent meanwhile, String description, List<ComposeContainer> containers) {
    /** Returns true if an instance fails without warning, so that even a robust application may lose calls. */
    public boolean isCrash() {
        return kind == ContainerFault.APP_KILL || kind == ContainerFault.APP_PAUSE || meanwhile == OutageEvent.KILL;
    }
}
