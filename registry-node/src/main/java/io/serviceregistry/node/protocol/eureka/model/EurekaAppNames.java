package io.serviceregistry.node.protocol.eureka.model;

import io.serviceregistry.internal.EscapedServiceNames;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Maps between Eureka's application names, which are any text in upper case, and the registry's service names, which are in lower case and
 * {@linkplain EscapedServiceNames escaped}. Services whose names differ only in case belong to the same application.
 */
public final class EurekaAppNames {
    private static final Pattern ESCAPE = Pattern.compile("_x(\\p{XDigit}{4})_");

    private EurekaAppNames() {}

    /** Returns the service of an application. A name that no URL path could contain is not escaped, so that its registration fails. */
    public static String toService(String app) {
        String upper = app.toUpperCase(Locale.ROOT);
        String lower = upper.toLowerCase(Locale.ROOT);
        // The lower case of a few letters, such as the Turkish dotted I, does not lead back to them.
        String name = lower.toUpperCase(Locale.ROOT).equals(upper) ? lower : upper;
        return isAddressable(name) ? EscapedServiceNames.escape(name) : name;
    }

    /** Returns the application of a service. Any API can register an escaped name, so it is unescaped only if that leads back to the service. */
    public static String toApp(String service) {
        if (!service.contains("_x") && !service.contains("_X")) {
            return service.toUpperCase(Locale.ROOT);
        }
        String name = EscapedServiceNames.unescape(ESCAPE.matcher(service.toLowerCase(Locale.ROOT))
                .replaceAll(found -> "_x" + found.group(1).toUpperCase(Locale.ROOT) + '_'));
        return (toService(name).equalsIgnoreCase(service) ? name : service).toUpperCase(Locale.ROOT);
    }

    private static boolean isAddressable(String name) {
        return name.equals(name.strip()) && name.chars().noneMatch(Character::isISOControl);
    }
}
