package io.serviceregistry.spring;

import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;

/**
 * Normalizes the starter's properties during binding. A blank value, such as {@code ${POD_IP:}} without the variable, counts as unset,
 * but a blank namespace is an error. Surrounding spaces, which properties files keep, are removed.
 * Metadata values are left unchanged.
 */
final class PropertyBindHandler extends AbstractBindHandler {
    private static final Logger LOG = LoggerFactory.getLogger(PropertyBindHandler.class);

    private static final String NORMALIZED =
            "serviceregistry\\.(namespace|(instance|registration|discovery|election)\\.(?!metadata$)[a-z-]+"
                    + "|discovery\\.services.+\\.(cluster|failover|min-healthy|namespace|passing-only|selector))";

    /**
     * The thresholds from which a duration without a unit is read as milliseconds instead of seconds. Earlier releases always read
     * milliseconds, and {@code drain=500} must not delay a shutdown by eight minutes.
     */
    private static final Map<String, Integer> MILLISECONDS_FROM = Map.of(
            "serviceregistry.registration.drain", 200,
            "serviceregistry.registration.required-within", 1_000,
            "serviceregistry.instance.ttl", 1_000);

    PropertyBindHandler(BindHandler parent) {
        super(parent);
    }

    @Override
    public <T> @Nullable Bindable<T> onStart(ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
        boolean blank = isNormalized(name)
                && context.getBinder()
                        .bind(name, Bindable.of(String.class))
                        .map(String::isBlank)
                        .orElse(false);
        if (blank && name.toString().endsWith(".namespace")) {
            throw new InvalidConfigurationPropertyValueException(
                    name.toString(), "", "expected: a name, such as default");
        }
        return blank ? null : super.onStart(name, target, context);
    }

    @Override
    public Object onSuccess(ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
        Object value = result;
        if (isNormalized(name)) {
            if (result instanceof String text) {
                value = text.strip();
            } else if (result instanceof Duration duration) {
                value = duration(name, duration, context);
            }
        }
        return super.onSuccess(name, target, context, value);
    }

    private static Duration duration(ConfigurationPropertyName name, Duration bound, BindContext context) {
        String text = context.getBinder().bind(name, Bindable.of(String.class)).orElse("");
        if (bound.isNegative()) {
            throw new InvalidConfigurationPropertyValueException(name.toString(), text, "expected: 0 or more");
        }
        Integer limit = MILLISECONDS_FROM.get(name.toString());
        if (limit == null || !text.matches("\\+?\\d+") || bound.toSeconds() < limit) {
            return bound;
        }
        LOG.warn("{}={} has no unit and is read as milliseconds; write {}ms or {}s", name, text, text, text);
        return Duration.ofMillis(bound.toSeconds());
    }

    /**
     * Returns true if the property is one to normalize. Checks the prefix first, because this handler sees the properties of all libraries.
     */
    private static boolean isNormalized(ConfigurationPropertyName name) {
        return name.getNumberOfElements() > 1
                && name.getElement(0, ConfigurationPropertyName.Form.UNIFORM).equals("serviceregistry")
                && name.toString().matches(NORMALIZED);
    }
}
