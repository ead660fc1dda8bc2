package io.serviceregistry.node.api.validation;

import io.serviceregistry.internal.SelectorSyntax;
import io.serviceregistry.internal.WarmupSyntax;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.common.ServiceKey;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Validates the scopes of weight overrides, and the metadata entry that declares a warm-up. */
public final class WeightValidator {
    /** Bounds the work of apply, which evaluates the selector for every instance of the service. */
    static final int MAX_SELECTOR_BYTES = 255;

    private WeightValidator() {}

    /** Returns the scope with its default namespace and its canonical selector. */
    public static WeightScope scope(WeightScope scope) {
        ServiceKey service = InstanceValidator.service("", scope.service());
        if (scope.instanceId().isEmpty()) {
            return new WeightScope(
                    service,
                    "",
                    FieldValidator.text(
                            "selector",
                            SelectorSyntax.format(SelectorParser.terms("selector", scope.selector())),
                            MAX_SELECTOR_BYTES));
        }
        if (scope.hasSelector()) {
            throw new FieldValidationException("selector", scope.selector(), "empty if instance_id is set");
        }
        return new WeightScope(
                service,
                FieldValidator.visible("instance_id", scope.instanceId(), InstanceValidator.MAX_NAME_BYTES),
                "");
    }

    /** Rejects an invalid warm-up. Mirrors skip this check, because a remote of an older release accepts any value. */
    public static void warmup(String path, @Nullable Map<String, String> metadata) {
        if (metadata != null && WarmupSyntax.millis(metadata) < 0) {
            throw new FieldValidationException(
                    path + '[' + WarmupSyntax.KEY + ']',
                    metadata.getOrDefault(WarmupSyntax.KEY, ""),
                    "a number of milliseconds, 0.." + WarmupSyntax.MAX_MILLIS);
        }
    }
}
