package io.serviceregistry.cli.cluster;

import io.serviceregistry.cli.local.LocalNodeProcess;
import io.serviceregistry.cli.local.SupervisorState;
import org.jspecify.annotations.Nullable;

/**
 * The id, addresses and process state of one cluster member or read replica.
 *
 * @param grpc the gRPC address for clients, or empty if a read replica has listed the member
 * @param http the HTTP address for clients, or null if the member has none
 * @param peer the address for other nodes
 * @param process the state of the member's process, or null if it is unknown, as in a remote cluster
 * @param restarts the state of the member's supervisor, or null if there is no supervisor or it is unknown
 */
public record MemberDescriptor(
        String id,
        String grpc,
        @Nullable String http,
        String peer,
        LocalNodeProcess.@Nullable State process,
        @Nullable SupervisorState restarts) {
    /** Returns false if the member's process is known to be stopped or paused, so that querying it is pointless. */
    boolean mayRespond() {
        return process == null || process == LocalNodeProcess.State.RUNNING;
    }
}
