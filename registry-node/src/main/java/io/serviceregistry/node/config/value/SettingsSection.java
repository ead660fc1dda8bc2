package io.serviceregistry.node.config.value;

import io.serviceregistry.node.config.value.Setting.Type;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Declares the settings of one top-level section. Each method declares a {@link Setting} and returns its configured value, or throws a
 * {@link ConfigException}. A declaration must not be conditional, because the known keys are collected by reading the defaults.
 */
public record SettingsSection(String name, String title, String introduction, TypedConfigReader values) {
    public List<Setting> settings() {
        return values.settings().stream()
                .filter(setting -> setting.section().equals(name))
                .toList();
    }

    /** Declares a key that has no default, without reading it. */
    public void required(String key, Type type, String description) {
        values.declare(new Setting(key, type, true, "", "", List.of(), description));
    }

    public String text(String key, String byDefault, String description) {
        declare(key, Type.TEXT, byDefault, "", description);
        return values.text(key);
    }

    public Optional<Path> file(String key, String description) {
        declare(key, Type.TEXT, "", "", description);
        return values.findFile(key);
    }

    public List<String> list(String key, String byDefault, String description) {
        declare(key, Type.LIST, byDefault, "", description);
        return values.list(key);
    }

    /** Declares a list of JWT issuers, without reading it. */
    public void issuers(String key, String description) {
        declare(key, Type.ISSUERS, "", "", description);
    }

    public boolean flag(String key, boolean byDefault, String description) {
        declare(key, Type.FLAG, byDefault, "", description);
        return values.flag(key);
    }

    /** Declares a flag whose default depends on other settings. Returns empty if it is not set. */
    public Optional<Boolean> optionalFlag(String key, String description) {
        declare(key, Type.FLAG, "", "", description);
        return values.text(key).isEmpty() ? Optional.empty() : Optional.of(values.flag(key));
    }

    public int number(String key, int byDefault, String range, String description) {
        return readNumber(declare(key, Type.NUMBER, byDefault, range, description));
    }

    /** Declares the port of a {@code CompatApiConfig}. 0 means the HTTP port, and is allowed only if it is the default. */
    public int port(String key, int byDefault, String description) {
        return readNumber(declare(key, Type.PORT, byDefault, byDefault == 0 ? "0..65535" : "1..65535", description));
    }

    public Duration duration(String key, String byDefault, String range, String description) {
        Setting setting = declare(key, Type.DURATION, byDefault, range, description);
        Duration value = DurationFormat.parse(key, values.text(key));
        if (!values.isSet(key) || (value.isZero() && range.startsWith("0s, or "))) {
            return value;
        }
        if (value.compareTo(DurationFormat.parse(key, setting.min())) < 0
                || value.compareTo(DurationFormat.parse(key, setting.max())) > 0) {
            throw setting.outOfRange(DurationFormat.format(value));
        }
        return value;
    }

    public long size(String key, String byDefault, String range, String description) {
        Setting setting = declare(key, Type.SIZE, byDefault, range, description);
        long bytes = ByteSizeFormat.parse(key, values.text(key));
        if (values.isSet(key)
                && (bytes < ByteSizeFormat.parse(key, setting.min())
                        || bytes > ByteSizeFormat.parse(key, setting.max()))) {
            throw setting.outOfRange(ByteSizeFormat.format(bytes));
        }
        return bytes;
    }

    /** Declares a key whose value is the name of an enum constant, in any case. */
    public <E extends Enum<E>> E choice(String key, E byDefault, String description) {
        E[] constants = byDefault.getDeclaringClass().getEnumConstants();
        List<String> names =
                Stream.of(constants).map(SettingsSection::lowerCase).toList();
        Setting setting = new Setting(key, Type.CHOICE, false, lowerCase(byDefault), "", names, description);
        values.declare(setting);
        String text = values.text(key);
        for (E constant : constants) {
            // YAML 1.1 tools rewrite "off" as "false".
            if (constant.name().equalsIgnoreCase(text.equalsIgnoreCase("false") ? "off" : text)) {
                return constant;
            }
        }
        throw new ConfigException(key, text, setting.allowedValues());
    }

    private static String lowerCase(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    private int readNumber(Setting setting) {
        int value = values.number(setting.key());
        if (value < Integer.parseInt(setting.min()) || value > Integer.parseInt(setting.max())) {
            throw setting.outOfRange(value);
        }
        return value;
    }

    private Setting declare(String key, Type type, Object byDefault, String range, String description) {
        return values.declare(new Setting(key, type, false, byDefault.toString(), range, List.of(), description));
    }
}
