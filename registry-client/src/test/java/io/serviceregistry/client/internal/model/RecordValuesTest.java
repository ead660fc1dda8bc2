package io.serviceregistry.client.internal.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.proto.v1.ExplainTrafficResponse;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.ListConsumersResponse;
import io.serviceregistry.proto.v1.ServiceConsumer;
import io.serviceregistry.proto.v1.TrafficCause;
import io.serviceregistry.proto.v1.Warmup;
import io.serviceregistry.proto.v1.WeightOverride;
import java.lang.reflect.RecordComponent;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that the optional values of a response take part in the equality, the description and the copies of its record. */
class RecordValuesTest {
    private static final int VALUE = 4711;

    /** Returns functions that map a response in which only one field depends on the argument. */
    static Stream<Named<IntFunction<Record>>> records() {
        return Stream.of(
                Named.of(
                        "Instance.declaredWeight",
                        value -> ClientInstanceMapper.instance(
                                Instance.newBuilder().setDeclaredWeight(value).build())),
                Named.of(
                        "Instance.warmup",
                        value -> ClientInstanceMapper.instance(Instance.newBuilder()
                                .setWarmup(Warmup.newBuilder()
                                        .setStartedAtMillis(value)
                                        .setDurationMillis(1))
                                .build())),
                Named.of("StatusOverride.setBy", RecordValuesTest::statusOverride),
                Named.of(
                        "WeightOverride.setBy",
                        value -> ClientWeightMapper.override(WeightOverride.newBuilder()
                                .setSetBy("token:" + value)
                                .build())),
                Named.of(
                        "Cause.setBy",
                        value -> ClientIncidentMapper.explanation(ExplainTrafficResponse.newBuilder()
                                        .addCauses(TrafficCause.newBuilder().setSetBy("token:" + value))
                                        .build())
                                .causes()
                                .get(0)),
                Named.of(
                        "Usage.reportedService",
                        value -> ClientConsumerMapper.page(ListConsumersResponse.newBuilder()
                                        .addConsumers(
                                                ServiceConsumer.newBuilder().setReportedService("service-" + value))
                                        .build())
                                .consumers()
                                .get(0)));
    }

    @ParameterizedTest
    @MethodSource("records")
    void equalityDependsOnTheValue(IntFunction<Record> mapped) {
        assertThat(mapped.apply(VALUE))
                .isEqualTo(mapped.apply(VALUE))
                .hasSameHashCodeAs(mapped.apply(VALUE))
                .isNotEqualTo(mapped.apply(VALUE + 1));
    }

    @ParameterizedTest
    @MethodSource("records")
    void aCopyOfTheComponentsHasTheValueAndShowsIt(IntFunction<Record> mapped) throws ReflectiveOperationException {
        Record original = mapped.apply(VALUE);
        RecordComponent[] components = original.getClass().getRecordComponents();
        Class<?>[] types = new Class<?>[components.length];
        Object[] values = new Object[components.length];
        for (int i = 0; i < components.length; i++) {
            types[i] = components[i].getType();
            values[i] = components[i].getAccessor().invoke(original);
        }

        Record copy = original.getClass().getConstructor(types).newInstance(values);

        assertThat(copy).isEqualTo(original).asString().contains(Integer.toString(VALUE));
    }

    private static Record statusOverride(int value) {
        Instance.Builder wire = Instance.newBuilder();
        wire.getOverrideBuilder().setSetBy("token:" + value);
        return Objects.requireNonNull(
                ClientInstanceMapper.instance(wire.build()).override());
    }
}
