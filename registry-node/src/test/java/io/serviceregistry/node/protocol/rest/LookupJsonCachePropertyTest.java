package io.serviceregistry.node.protocol.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.serviceregistry.node.net.limits.MemoryReservation;
import io.serviceregistry.node.net.limits.ResponseMemoryPool;
import io.serviceregistry.node.protocol.http.ResponseBody;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.SeededProperty;
import io.serviceregistry.proto.v1.DiscoverResponse;
import io.serviceregistry.proto.v1.Instance;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Compares the assembled responses with those of the generic printer. Messages are filled from the schema, so new fields are covered. */
class LookupJsonCachePropertyTest {
    private static final List<String> TEXTS =
            List.of("", "a", "b", "Zürich 東京 <&>", ",\"healthy\":", "\"instances\":[", "\\", "x".repeat(200));

    private final ResponseJsonPrinter printer = new ResponseJsonPrinter(RestRoutes.SERVICES);
    private final LookupJsonCache cache = new LookupJsonCache(printer);
    private final ResponseMemoryPool memory =
            new ResponseMemoryPool(1 << 30, 1 << 30, Runnable::run, new ManualClock());

    @Test
    void bodiesAndEntityTagsEqualThoseOfTheWholeMessage() {
        SeededProperty.check(LookupJsonCachePropertyTest.class, 5, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            Map<Integer, Instance> service = new TreeMap<>();
            for (int step = 0; step < 30; step++) {
                check(service.values(), random.nextBoolean(), random);
                check(service.values(), false, new SplittableRandom(seed));
                int id = random.nextInt(4);
                Instance.Builder changed =
                        fill(Instance.newBuilder(), random).clearRenewals().clearLeaseRemainingMillis();
                changed.getSpecBuilder().getKeyBuilder().clear().setInstanceId("i" + id);
                service.put(id, changed.build());
                // Only the instances differ from the last response.
                check(service.values(), false, new SplittableRandom(seed));
            }
        });
    }

    private void check(Collection<Instance> instances, boolean withLeases, SplittableRandom random) {
        DiscoverResponse.Builder whole =
                fill(DiscoverResponse.newBuilder(), random).clearInstances();
        ByteString encoded = whole.build().toByteString();
        UnknownFieldSet.Field.Builder list = UnknownFieldSet.Field.newBuilder();
        for (Instance instance : instances) {
            Instance.Builder lease = Instance.newBuilder().setRenewals(withLeases ? random.nextInt(3) : 0);
            if (withLeases && random.nextBoolean()) {
                lease.setLeaseRemainingMillis(random.nextInt(3));
            }
            list.addLengthDelimited(instance.toByteString().concat(lease.build().toByteString()));
            whole.addInstances(lease.mergeFrom(instance));
        }

        LookupJsonCache.Lookup lookup = cache.read(encoded.concat(UnknownFieldSet.newBuilder()
                .addField(DiscoverResponse.INSTANCES_FIELD_NUMBER, list.build())
                .build()
                .toByteString()));

        assertThat(text(lookup.body(withLeases))).isEqualTo(text(printer.body(whole, withLeases)));
        if (!withLeases) {
            assertThat(lookup.entityTag("c", "/query")).isEqualTo(EntityTag.of("c", whole.build()));
        }
    }

    private String text(ResponseBody.Writer body) {
        MemoryReservation reservation = memory.open("test", () -> {});
        List<ByteString> chunks = ResponseBody.of(reservation, body).chunks().stream()
                .map(chunk -> ByteString.copyFrom(chunk.array()))
                .toList();
        reservation.close();
        return ByteString.copyFrom(chunks).toStringUtf8();
    }

    private static <B extends Message.Builder> B fill(B message, SplittableRandom random) {
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            for (int count = random.nextInt(3); count > 0; count--) {
                // A map must not repeat a key. Descending keys differ from the canonical order.
                if (field.isMapField()) {
                    Message.Builder entry = fill(message.newBuilderForField(field), random);
                    message.addRepeatedField(
                            field,
                            entry.setField(field.getMessageType().findFieldByName("key"), "k" + count)
                                    .build());
                    continue;
                }
                Object value = switch (field.getJavaType()) {
                    case MESSAGE ->
                        fill(message.newBuilderForField(field), random).build();
                    case STRING -> TEXTS.get(random.nextInt(TEXTS.size()));
                    case ENUM -> field.getEnumType().getValues().get(random.nextInt(2));
                    case BOOLEAN -> true;
                    case INT -> Integer.valueOf(random.nextInt());
                    case LONG -> Long.valueOf(random.nextLong());
                    default -> field.getDefaultValue();
                };
                if (field.isRepeated()) {
                    message.addRepeatedField(field, value);
                } else {
                    message.setField(field, value);
                }
            }
        }
        return message;
    }
}
