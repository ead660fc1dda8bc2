package io.serviceregistry.node.consul;

import io.serviceregistry.node.core.model.CheckStatus;
import io.serviceregistry.node.core.model.InstanceKey;
import io.serviceregistry.node.core.model.InstanceView;
import io.serviceregistry.node.door.InstanceCache;
import java.util.List;
import java.util.Map;

/** The JSON of each instance in the lists of services and checks. A change to one instance encodes only that instance again. Thread-safe. */
final class EncodedRows {
    /** Of the heap, for each of the cache's two generations: about 12,000 instances in 512 MiB. */
    private static final int SHARE_OF_HEAP = 32;

    private static final long MAX_GENERATION_BYTES = 128 << 20;

    /** The approximate size of the objects of a row, a tag or a pair of metadata, without their text. */
    private static final int OBJECT_BYTES = 64;

    /** Which list a row is for. */
    enum Shape {
        /** {@code catalog/service}: one row for each instance. */
        CATALOG,
        /** {@code health/service}: one row for each instance. */
        HEALTH,
        /** {@code health/checks} and {@code health/state}: one row for each check. */
        CHECKS
    }

    /**
     * One element of a JSON array.
     *
     * @param status of the check, or the worst one of the instance
     * @param ofNode true for the maintenance check of a node, which each of its instances has
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Row(byte[] json, CheckStatus status, boolean ofNode) {}

    /** The rows of an instance, with the fields by which queries select instances. */
    record Encoded(Document.Node node, List<String> tags, List<Row> rows) {
        private int bytes() {
            int bytes = 3 * OBJECT_BYTES + node.name().length() + node.address().length();
            for (Row row : rows) {
                bytes += OBJECT_BYTES + row.json().length;
            }
            for (String tag : tags) {
                bytes += OBJECT_BYTES + tag.length();
            }
            for (Map.Entry<String, String> pair : node.meta().entrySet()) {
                bytes += 2 * OBJECT_BYTES
                        + pair.getKey().length()
                        + pair.getValue().length();
            }
            return bytes;
        }
    }

    /** The {@link Weights} of an instance depend on whether any instance of its service has a fine one. */
    private record Key(InstanceKey instance, Shape shape, boolean fineWeights) {}

    private final Shapes shapes;
    private final InstanceCache<Key, Encoded> cache = new InstanceCache<>(
            Math.min(MAX_GENERATION_BYTES, Runtime.getRuntime().maxMemory() / SHARE_OF_HEAP), Encoded::bytes);

    EncodedRows(Shapes shapes) {
        this.shapes = shapes;
    }

    /** {@code instance} must be from the catalog's view. */
    Encoded of(Catalog catalog, InstanceView instance, Shape shape) {
        InstanceKey key = instance.instance().key();
        return cache.get(
                new Key(key, shape, catalog.hasFineWeights(key.service())),
                instance,
                changed -> encode(catalog, Listing.of(changed), shape));
    }

    private Encoded encode(Catalog catalog, Listing listing, Shape shape) {
        List<Row> rows = switch (shape) {
            case CATALOG -> List.of(new Row(Answers.bytes(shapes.row(catalog, listing)), listing.status(), false));
            case HEALTH -> List.of(new Row(Answers.bytes(shapes.health(catalog, listing)), listing.status(), false));
            case CHECKS ->
                listing.checks().stream()
                        .map(check -> new Row(
                                Answers.bytes(Shapes.check(listing, check)), check.status(), Shapes.isOfNode(check)))
                        .toList();
        };
        return new Encoded(
                listing.document().node(), listing.document().service().tags(), rows);
    }
}
