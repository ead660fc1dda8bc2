package io.serviceregistry.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.cli.output.json.InstanceJson;
import io.serviceregistry.cli.output.text.InstanceFormatter;
import io.serviceregistry.cli.testkit.ResponseFixtures;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.ReportedStatus;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Fails if the JSON or text output of an instance omits a field of its spec, including one that is added later. */
class InstanceFieldsTest {
    private static final Instance FULL = ResponseFixtures.fullInstance();
    private static final InstanceSpec OTHER = new InstanceSpec(
            InstanceKey.of("default/orders", "o1"),
            List.of(),
            Map.of(),
            Set.of(),
            "",
            7,
            ReportedStatus.DOWN,
            List.of(),
            LeasePolicy.DEFAULT,
            Set.of("primary"),
            Set.of("leader"));

    @Test
    void everyFieldOfTheSpecChangesTheOutput() throws ReflectiveOperationException {
        for (RecordComponent field : InstanceSpec.class.getRecordComponents()) {
            Instance changed = with(
                    FULL,
                    "spec",
                    with(FULL.spec(), field.getName(), field.getAccessor().invoke(OTHER)));

            assertThat(InstanceJson.of(changed)).as(field.getName()).isNotEqualTo(InstanceJson.of(FULL));
            assertThat(InstanceFormatter.details(changed, 0, false, ColorMode.PLAIN))
                    .as(field.getName())
                    .isNotEqualTo(InstanceFormatter.details(FULL, 0, false, ColorMode.PLAIN));
        }
    }

    @SuppressWarnings("unchecked") // the constructor is that of the record's own class
    private static <R extends Record> R with(R original, String name, Object value)
            throws ReflectiveOperationException {
        RecordComponent[] fields = original.getClass().getRecordComponents();
        Class<?>[] types = new Class<?>[fields.length];
        Object[] values = new Object[fields.length];
        for (int i = 0; i < fields.length; i++) {
            types[i] = fields[i].getType();
            values[i] = fields[i].getName().equals(name)
                    ? value
                    : fields[i].getAccessor().invoke(original);
        }
        return (R) original.getClass().getConstructor(types).newInstance(values);
    }
}
