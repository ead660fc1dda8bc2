package io.serviceregistry.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InstanceSelectionTest {
    private final InstanceSelection payments = InstanceSelection.in("shop").withService("payments");

    @ParameterizedTest
    @ValueSource(strings = {"", " ", "\r\n"})
    void aBlankValueDoesNotSelectEverything(String blank) {
        List<Consumer<String>> methods = List.of(
                payments::withService,
                payments::withInstanceId,
                payments::withZone,
                payments::withHost,
                payments::withSelector,
                WeightScope.service("shop", "payments")::withSelector);

        assertThat(methods)
                .allSatisfy(method -> assertThatIllegalArgumentException().isThrownBy(() -> method.accept(blank)));
    }

    @Test
    void theConstructorAcceptsEmptyComponents() {
        assertThat(new InstanceSelection("shop", "payments", "", "", "", "")).isEqualTo(payments);
    }
}
