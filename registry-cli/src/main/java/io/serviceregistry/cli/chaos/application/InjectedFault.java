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
    /** Returns the containers that stop serving. An isolated container still serves, so it tests no failover. */
    public List<ComposeContainer> interrupted() {
        return kind == ContainerFault.APP_ISOLATE ? List.of() : containers;
    }
}
