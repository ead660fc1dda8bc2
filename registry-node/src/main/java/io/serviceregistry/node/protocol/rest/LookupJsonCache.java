package io.serviceregistry.node.protocol.rest;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.serviceregistry.node.api.view.BoundedCache;
import io.serviceregistry.node.protocol.http.ResponseBody;
import io.serviceregistry.proto.v1.DiscoverResponse;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.InstanceSpec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Converts encoded lookup responses to JSON. Printing by reflection costs about 80 microseconds for an instance, so the JSON of each one is
 * cached for as long as its encoding stays the same. The output equals that of {@link ResponseJsonPrinter}. Thread-safe.
 */
final class LookupJsonCache {
    /** Enough for about 25,000 typical instances. */
    private static final long MAX_BYTES = 32 << 20;

    private static final int HEAP_DIVISOR = 32;
    private static final int ENTRY_BYTES = 250;

    // Neither text can occur inside a JSON string, where quotes are escaped.
    private static final String LIST_START = "\"instances\":[";
    private static final String AFTER_LEASE_FIELDS = ",\"healthy\":";

    private record Key(String cluster, String instance) implements Comparable<Key> {
        @Override
        public int compareTo(Key other) {
            int order = instance.compareTo(other.instance);
            return order != 0 ? order : cluster.compareTo(other.cluster);
        }
    }

    /** An instance without its lease fields. */
    private static final class Printed {
        final byte[] encoded;
        final byte[] canonical;
        final byte[] json;

        /** The position in the JSON at which the lease fields belong. */
        final int leaseOffset;

        Printed(byte[] encoded, ResponseJsonPrinter printer) {
            Instance instance;
            try {
                instance = Instance.parseFrom(encoded);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            String text = printer.withoutLeaseState(instance);
            this.encoded = encoded;
            this.canonical = EntityTag.canonical(
                    DiscoverResponse.newBuilder().addInstances(instance).build());
            this.json = text.getBytes(UTF_8);
            this.leaseOffset = json.length - (text.length() - text.lastIndexOf(AFTER_LEASE_FIELDS));
        }

        boolean isOf(byte[] bytes, int start, int end) {
            return Arrays.equals(encoded, 0, encoded.length, bytes, start, end);
        }
    }

    /** An instance of one response. {@code lease} has only its lease fields. */
    private record Row(Printed printed, Instance lease) {
        void writeWithLease(ResponseBody.Output out) {
            String fields = ",\"renewals\":\"" + Long.toUnsignedString(lease.getRenewals()) + '"';
            if (lease.hasLeaseRemainingMillis()) {
                fields +=
                        ",\"lease_remaining_millis\":\"" + Long.toUnsignedString(lease.getLeaseRemainingMillis()) + '"';
            }
            out.write(printed.json, 0, printed.leaseOffset);
            out.write(fields.getBytes(UTF_8));
            out.write(printed.json, printed.leaseOffset, printed.json.length - printed.leaseOffset);
        }
    }

    /** The ETag of a response, with everything that it was computed from. {@code restTag} covers the response without its instances. */
    private record Tagged(String restTag, ByteBuffer list, String tag) {}

    /** One lookup response. Its instances are read only if they are needed, by one thread at a time. */
    final class Lookup {

        private final DiscoverResponse rest;
        private final ByteString list;
        private @Nullable List<Row> parsed;

        private Lookup(DiscoverResponse rest, ByteString list) {
            this.rest = rest;
            this.list = list;
        }

        /** Returns the ETag. If the last response to the query was equal, that takes one memory comparison. */
        String entityTag(String clusterId, String query) {
            String restTag = EntityTag.of(clusterId, rest);
            ByteBuffer bytes = list.asReadOnlyByteBuffer();
            return tags.get(
                            query,
                            last -> last.restTag().equals(restTag)
                                    && last.list().equals(bytes),
                            () -> new Tagged(
                                    restTag,
                                    bytes,
                                    EntityTag.of(
                                            clusterId, rest, rows().stream().map(row -> row.printed().canonical))))
                    .tag();
        }

        private List<Row> rows() {
            if (parsed == null) {
                parsed = readRows(rest.getHeader().getCluster(), list.toByteArray());
            }
            return parsed;
        }

        ResponseBody.Writer body(boolean withLeaseState) {
            return body(() -> printer.withoutLeaseState(rest), withLeaseState);
        }

        /** Returns the response without lease state, split after its header. */
        CompressedCatalogReads.Parts parts() {
            return new CompressedCatalogReads.Parts(
                    rest.getHeader(), body(() -> printer.fieldsAfterHeader(rest), false), list.size());
        }

        private ResponseBody.Writer body(Supplier<String> withoutInstances, boolean withLeaseState) {
            return out -> {
                String frame = withoutInstances.get() + '\n';
                List<Row> rows = rows();
                int split = frame.indexOf(LIST_START) + LIST_START.length();
                out.write(frame.substring(0, split).getBytes(UTF_8));
                for (int i = 0; i < rows.size(); i++) {
                    if (i > 0) {
                        out.write(',');
                    }
                    if (withLeaseState) {
                        rows.get(i).writeWithLease(out);
                    } else {
                        out.write(rows.get(i).printed().json);
                    }
                }
                out.write(frame.substring(split).getBytes(UTF_8));
            };
        }
    }

    private final ResponseJsonPrinter printer;
    private final long maxBytes = Math.min(MAX_BYTES, Runtime.getRuntime().maxMemory() / HEAP_DIVISOR);
    private final BoundedCache<String, Tagged> tags = BoundedCache.expiring(
            maxBytes / 4,
            (query, tagged) -> 2L * ENTRY_BYTES + query.length() + tagged.list().capacity());
    private final BoundedCache<Key, Printed> instances = BoundedCache.expiring(
            maxBytes,
            (key, printed) ->
                    ENTRY_BYTES + key.instance().length() + 2L * printed.encoded.length + printed.json.length);

    LookupJsonCache(ResponseJsonPrinter printer) {
        this.printer = printer;
    }

    /** Reads a {@code DiscoverResponse} as the gRPC service encodes it: its instances come last, and so do the lease fields of each. */
    Lookup read(ByteString response) {
        try {
            int listStart =
                    offsetOf(response.newCodedInput(), number -> number == DiscoverResponse.INSTANCES_FIELD_NUMBER);
            return new Lookup(
                    DiscoverResponse.parseFrom(response.substring(0, listStart)), response.substring(listStart));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<Row> readRows(String cluster, byte[] bytes) {
        try {
            List<Row> rows = new ArrayList<>();
            CodedInputStream in = CodedInputStream.newInstance(bytes);
            while (in.readTag() != 0) {
                int length = in.readRawVarint32();
                rows.add(row(cluster, bytes, in.getTotalBytesRead(), length));
                in.skipRawBytes(length);
            }
            return rows;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Row row(String cluster, byte[] bytes, int start, int length) throws IOException {
        Key key = new Key(cluster, keyOf(bytes, start, length));
        Printed known = instances.find(key).orElse(null);
        if (known != null && known.isOf(bytes, start, start + length)) {
            return new Row(known, Instance.getDefaultInstance());
        }
        int end = start + offsetOf(CodedInputStream.newInstance(bytes, start, length), LookupJsonCache::isLeaseField);
        Printed printed = instances.get(
                key,
                cached -> cached.isOf(bytes, start, end),
                () -> new Printed(Arrays.copyOfRange(bytes, start, end), printer));
        int leaseBytes = start + length - end;
        return new Row(
                printed,
                leaseBytes == 0
                        ? Instance.getDefaultInstance()
                        : Instance.parser().parseFrom(bytes, end, leaseBytes));
    }

    /** Returns the bytes of {@code spec.key}, which every instance has. */
    private static String keyOf(byte[] bytes, int start, int length) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(bytes, start, length);
        offsetOf(in, number -> number == Instance.SPEC_FIELD_NUMBER);
        in.pushLimit(in.readRawVarint32());
        offsetOf(in, number -> number == InstanceSpec.KEY_FIELD_NUMBER);
        int keyBytes = in.readRawVarint32();
        return new String(bytes, start + in.getTotalBytesRead(), keyBytes, StandardCharsets.ISO_8859_1);
    }

    private static boolean isLeaseField(int number) {
        return number == Instance.RENEWALS_FIELD_NUMBER || number == Instance.LEASE_REMAINING_MILLIS_FIELD_NUMBER;
    }

    /** Reads up to the value of the first wanted field. Returns the offset of its tag, or that of the end if there is none. */
    private static int offsetOf(CodedInputStream in, IntPredicate wanted) throws IOException {
        while (true) {
            int offset = in.getTotalBytesRead();
            int tag = in.readTag();
            if (tag == 0 || wanted.test(WireFormat.getTagFieldNumber(tag))) {
                return offset;
            }
            in.skipField(tag);
        }
    }
}
