package io.serviceregistry.node.core.lock;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.FeatureLevel;
import java.util.List;

/** A command that acts on behalf of existing sessions. Apply also requires the LOCK permission on the name of each. */
public interface SessionCommand extends Command {
    List<Long> sessionIds();

    @Override
    default int requiredLevel() {
        return FeatureLevel.LOCKS;
    }
}
