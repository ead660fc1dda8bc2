package io.serviceregistry.node.sim;

import io.serviceregistry.node.watch.WatchMessage;
import io.serviceregistry.node.watch.WatchMessage.Changes;
import io.serviceregistry.node.watch.WatchSink;

/** Watches all instances on a node, and checks that each change is already readable on that node when its event is sent. */
record SimWatcher(SimNode node) implements WatchSink {
    @Override
    public boolean isReady() {
        return true;
    }

    @Override
    public void send(WatchMessage message) {
        long seen = node.views().current().image().revision();
        if (message instanceof Changes changes && changes.toRevision() > seen) {
            node.world()
                    .violation(new AssertionError("SeenBeforeTold: " + node.id() + " told of revision "
                            + changes.toRevision() + " and had published " + seen));
        }
    }

    @Override
    public void end(RuntimeException cause) {
        node.world().violation(new AssertionError("a watch at " + node.id() + " has ended", cause));
    }
}
