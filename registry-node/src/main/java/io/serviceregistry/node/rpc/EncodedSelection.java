package io.serviceregistry.node.rpc;

import com.google.protobuf.ByteString;
import io.serviceregistry.node.core.model.InstanceView;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.service.Paging.Page;
import io.serviceregistry.node.service.ReadView;
import io.serviceregistry.node.service.Selection;
import io.serviceregistry.proto.door.v1.EncodedInstanceList;
import java.lang.ref.WeakReference;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The instances that a lookup selected, encoded as the repeated {@code instances} field of {@code registry.v1.DiscoverResponse}.
 * Thread-safe.
 *
 * <p>Complete lists, which most clients request, are cached: the list without lease fields for the lifetime of this object, and the list
 * with lease fields for one view only. Every log entry changes leases and registry time, but a popular service is still looked up many
 * times between two entries.
 */
final class EncodedSelection {
    /**
     * An encoded list with lease fields, and the view that it was built from. The view is compared by identity, and referenced weakly
     * because it retains a whole copy of the state.
     */
    private record WithLeases(WeakReference<CatalogView> view, ByteString list) {}

    private final Selection selection;
    /** The encoding of each selected instance, without lease fields. */
    private final List<ByteString> unchanging;

    private volatile @Nullable ByteString withoutLeases;
    private volatile @Nullable WithLeases latest;

    EncodedSelection(Selection selection, List<ByteString> unchanging) {
        this.selection = selection;
        this.unchanging = unchanging;
    }

    Selection selection() {
        return selection;
    }

    /** Returns the encoded instances of a page, without lease fields. */
    ByteString withoutLeases(Page page) {
        if (!isWhole(page)) {
            return list(unchanging.subList(page.from(), page.to()));
        }
        ByteString known = withoutLeases;
        if (known == null) {
            known = list(unchanging);
            withoutLeases = known;
        }
        return known;
    }

    /** Returns the encoded instances of a page, with the lease fields of the given view. The selection must be valid for that view. */
    ByteString withLeases(Page page, ReadView from) {
        if (!isWhole(page)) {
            return encode(page, from);
        }
        WithLeases known = latest;
        if (known != null && known.view().refersTo(from.view())) {
            return known.list();
        }
        ByteString made = encode(page, from);
        latest = new WithLeases(new WeakReference<>(from.view()), made);
        return made;
    }

    private boolean isWhole(Page page) {
        return page.from() == 0 && page.to() == unchanging.size();
    }

    private ByteString encode(Page page, ReadView from) {
        EncodedInstanceList.Builder list = EncodedInstanceList.newBuilder();
        for (int i = page.from(); i < page.to(); i++) {
            InstanceView instance = selection.instances().get(i);
            list.addInstances(unchanging
                    .get(i)
                    .concat(InstanceMapper.ofLease(instance, from).toByteString()));
        }
        return list.build().toByteString();
    }

    private static ByteString list(List<ByteString> instances) {
        return EncodedInstanceList.newBuilder()
                .addAllInstances(instances)
                .build()
                .toByteString();
    }
}
