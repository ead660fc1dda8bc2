package io.serviceregistry.cli.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.client.InstanceKey;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class LinearizableReadCheckerTest {
    private final ChaosRecorder recorder = new ChaosRecorder();
    private final LinearizableReadChecker instance =
            new LinearizableReadChecker(InstanceKey.of("chaos", "written-0"), recorder);

    @Test
    void allowsAMissingInstanceBeforeTheFirstAcknowledgement() {
        instance.nextNumber();
        instance.checkRead("n1", instance.acknowledged(), OptionalLong.empty());
        instance.checkRead("n1", instance.acknowledged(), OptionalLong.of(1));
        assertThat(recorder.violations()).isEmpty();
    }

    @Test
    void allowsReadingAnUnacknowledgedWrite() {
        instance.acknowledge(instance.nextNumber());
        instance.nextNumber();
        instance.checkRead("n1", instance.acknowledged(), OptionalLong.of(1));
        instance.checkRead("n1", instance.acknowledged(), OptionalLong.of(2));
        assertThat(recorder.violations()).isEmpty();
    }

    @Test
    void reportsAStaleRead() {
        instance.acknowledge(instance.nextNumber());
        instance.acknowledge(instance.nextNumber());
        instance.checkRead("n2", instance.acknowledged(), OptionalLong.of(1));
        assertThat(recorder.violations())
                .containsExactly(
                        "Linearizable: n2 shows registration 1 of written-0, after registration 2 was acknowledged");
    }

    @Test
    void reportsALostAcknowledgedWrite() {
        instance.acknowledge(instance.nextNumber());
        instance.checkRead("n3", instance.acknowledged(), OptionalLong.empty());
        assertThat(recorder.violations())
                .containsExactly("Linearizable: n3 shows nothing of written-0, after registration 1 was acknowledged");
    }

    @Test
    void reportsAValueThatWasNeverWritten() {
        instance.nextNumber();
        instance.checkRead("n1", instance.acknowledged(), OptionalLong.of(2));
        assertThat(recorder.violations())
                .containsExactly("Linearizable: n1 shows registration 2 of written-0, but the last one sent is 1");
    }

    @Test
    void checksAReadAgainstTheWritesAcknowledgedAtItsStart() {
        instance.acknowledge(instance.nextNumber());
        long before = instance.acknowledged();
        instance.acknowledge(instance.nextNumber());
        instance.checkRead("n1", before, OptionalLong.of(1));
        assertThat(recorder.violations()).isEmpty();
    }
}
