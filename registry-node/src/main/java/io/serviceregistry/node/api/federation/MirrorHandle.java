package io.serviceregistry.node.api.federation;

import io.serviceregistry.node.feed.ChangeFeed;
import io.serviceregistry.node.mirror.MirrorView;
import io.serviceregistry.node.mirror.NamespaceMirror;
import java.util.Optional;
import java.util.function.Supplier;

/** The parts of a {@link NamespaceMirror} that readers use, which a simulation can supply too. The feed identifies the mirror. */
record MirrorHandle(String remoteName, String namespace, Supplier<Optional<MirrorView>> current, ChangeFeed feed) {
    static MirrorHandle of(NamespaceMirror mirror) {
        return new MirrorHandle(mirror.remoteName(), mirror.namespace(), mirror::current, mirror.feed());
    }
}
