package io.serviceregistry.node.protocol.grpc.service;

import com.google.protobuf.ByteString;
import io.serviceregistry.node.api.message.InstanceProtoMapper;
import io.serviceregistry.node.api.operation.InstancePager.Page;
import io.serviceregistry.node.api.operation.SelectedInstances;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.proto.door.v1.EncodedInstanceList;
import java.lang.ref.WeakReference;
import java.util.Iterator;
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
final class EncodedLookupResult {
    /**
     * An encoded list with lease fields, and the view that it was built from. The view is compared by identity, and referenced weakly
     * because it retains a whole copy of the state.
     */
    private record WithLeases(WeakReference<CatalogView> view, ByteString list) {}

    private final SelectedInstances selection;
    /** The encoding of each selected instance, without lease fields. */
    private final List<ByteString> encodings;

    private volatile @Nullable ByteString withoutLeases;
    private volatile @Nullable WithLeases latest;

    EncodedLookupResult(SelectedInstances selection, List<ByteString> encodings) {
        this.selection = selection;
        this.encodings = encodings;
    }

    SelectedInstances selection() {
        return selection;
    }

    /** Returns the encoded instances of a page, without lease fields. */
    ByteString withoutLeases(Page page) {
        if (!isWhole(page)) {
            return list(encodings.subList(page.from(), page.to()));
        }
        ByteString cached = withoutLeases;
        if (cached == null) {
            cached = list(encodings);
            withoutLeases = cached;
        }
        return cached;
    }

    /** Returns the encoded instances of a page, with the lease fields of the given view. The selection must be valid for that view. */
    ByteString withLeases(Page page, AuthorizedReadView from) {
        if (!isWhole(page)) {
            return encode(page, from);
        }
        WithLeases cached = latest;
        if (cached != null && cached.view().refersTo(from.view())) {
            return cached.list();
        }
        ByteString encoded = encode(page, from);
        latest = new WithLeases(new WeakReference<>(from.view()), encoded);
        return encoded;
    }

    private boolean isWhole(Page page) {
        return page.from() == 0 && page.to() == encodings.size();
    }

    private ByteString encode(Page page, AuthorizedReadView from) {
        EncodedInstanceList.Builder list = EncodedInstanceList.newBuilder();
        Iterator<ByteString> encoding =
                encodings.subList(page.from(), page.to()).iterator();
        for (InstanceView instance : selection.instances().subList(page.from(), page.to())) {
            list.addInstances(encoding.next()
                    .concat(InstanceProtoMapper.leaseFields(instance, from).toByteString()));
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
