package io.serviceregistry.node.sim;

import io.serviceregistry.node.watch.WatchContent;
import io.serviceregistry.node.watch.WatchContent.Changes;
import io.serviceregistry.node.watch.WatchOutlet;

/** Watches all instances on a node, and checks that each change is already readable on that node when its event is sent. */
record SimWatcher(SimNode node) implements WatchOutlet {
    @Override
    public boolean isReady() {
        return true;
    }

    @Override
    public void send(WatchContent content) {
        long seen = node.views().current().image().revision();
        if (content instanceof Changes changes && changes.toRevision() > seen) {
            node.world()
                    .broken(new AssertionError("SeenBeforeTold: " + node.id() + " told of revision "
                            + changes.toRevision() + " and had published " + seen));
        }
    }

    @Override
    public void end(RuntimeException cause) {
        node.world().broken(new AssertionError("a watch at " + node.id() + " has ended", cause));
    }
}
