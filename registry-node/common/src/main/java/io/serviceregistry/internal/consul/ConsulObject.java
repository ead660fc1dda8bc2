package io.serviceregistry.internal.consul;

import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.function.Function;

/**
 * An object in a Consul request or file. An absent field reads as empty, zero or false. The node implements this for strictly typed JSON,
 * and the agent for HCL and JSON with line numbers; each throws its own exception for an invalid value. Not thread-safe.
 */
public interface ConsulObject {
    String text(String name);

    List<String> texts(String name);

    boolean flag(String name);

    /** Returns an integer field. The range 0 to 65535 covers all ports, weights and counts. */
    int number(String name, int defaultValue);

    /** Returns a duration field in milliseconds. In a request, a bare number means nanoseconds, as in Go. */
    long millis(String name);

    ConsulObject object(String name);

    /** Returns the objects of a list field, omitting those that have only empty values. */
    List<? extends ConsulObject> objects(String name);

    SortedMap<String, String> textMap(String name);

    <V> SortedMap<String, V> objectMap(String name, Function<ConsulObject, V> reader);

    /** Returns true if the field has a value other than empty, zero or false. Clients send all fields that they know, mostly empty. */
    boolean has(String name);

    /** Returns true if the field is present and not null, even if it is an empty object. */
    boolean isPresent(String name);

    /** Returns an object field whose values are lists of text. */
    SortedMap<String, List<String>> textLists(String name);

    /** Returns true if the object comes from a configuration file, in which Consul has other defaults than in a request. */
    boolean isInFile();

    /** Returns the exception that rejects this object. */
    RuntimeException error(String message);

    /** Returns the exception that rejects a value, which is escaped for the message. */
    RuntimeException invalid(String field, String value, String expected);

    default String text(String name, String whenEmpty) {
        return text(name).isEmpty() ? whenEmpty : text(name);
    }

    /** Returns the form in which field names are compared, so that {@code service_id} equals {@code ServiceID}. */
    static String normalize(String name) {
        return name.replace("_", "").toLowerCase(Locale.ROOT);
    }
}
