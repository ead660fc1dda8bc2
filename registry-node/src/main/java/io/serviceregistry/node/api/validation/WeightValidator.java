package io.serviceregistry.node.api.validation;

import io.serviceregistry.internal.SelectorSyntax;
import io.serviceregistry.internal.WarmupSyntax;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.core.catalog.WeightOverride;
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
            return new WeightScope(service, "", selector("selector", scope.selector()));
        }
        if (scope.hasSelector()) {
            throw new FieldValidationException("selector", scope.selector(), "empty if instance_id is set");
        }
        return new WeightScope(
                service,
                FieldValidator.visible("instance_id", scope.instanceId(), InstanceValidator.MAX_NAME_BYTES),
                "");
    }

    /** Returns the canonical text of an override's selector. Rejects one that has only spaces, because it would select all instances. */
    static String selector(String field, String text) {
        String canonical = SelectorSyntax.format(SelectorParser.terms(field, text));
        if (canonical.isEmpty() && !text.isEmpty()) {
            throw new FieldValidationException(field, text, "at least one term");
        }
        return FieldValidator.text(field, canonical, MAX_SELECTOR_BYTES);
    }

    /** Validates the weight of an override. The schema cannot tell a missing weight from 0. */
    public static int weight(int weight) {
        if (weight == 0) {
            throw new FieldValidationException(
                    "weight",
                    "",
                    "a weight of 1.." + InstanceValidator.MAX_WEIGHT
                            + ", but it is missing or 0; to stop all calls, set a share of 0");
        }
        return InstanceValidator.weight("weight", weight);
    }

    /** Returns a share, rounded to a hundredth of a percent. Rounding never turns some of the calls into none or all. */
    public static WeightOverride.Share share(double percent) {
        if (percent != 0 && percent != 100 && !(percent >= 0.01 && percent <= 99.99)) {
            throw new FieldValidationException("share_percent", Double.toString(percent), "0, 100, or 0.01..99.99");
        }
        return new WeightOverride.Share((int) Math.round(percent * 100), 1);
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
