package io.serviceregistry.node.testkit;

import io.serviceregistry.node.core.common.ServiceKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A team with one service, which the requests in the permission tables name through variables such as {@code $service}. The team's lock,
 * session and key have the name of its service.
 */
public final class Team {
    /** Occurs in all data of the {@link #own} team. */
    public static final String OWN = "own-app";

    /** Occurs in all data of the {@link #others}, also where a response omits the namespace. */
    public static final Pattern FOREIGN = Pattern.compile("foreign-(app|ns)", Pattern.CASE_INSENSITIVE);

    private static final Pattern VARIABLE = Pattern.compile("\\$([a-z]+)");

    private final Map<String, String> variables = new HashMap<>();

    private Team(String namespace, String service, String label) {
        variables.putAll(Map.of("ns", namespace, "service", service, "label", label, "id", label + ".example:1"));
        // The ids are those of nothing until a test has created a lease or a session.
        variables.putAll(Map.of("lease", "999", "session", "999", "uuid", "none"));
    }

    /** Returns the team whose token the tests use. */
    public static Team own() {
        return new Team("default", OWN, OWN);
    }

    /** Returns a team with the same service name in another namespace, and a team with another service in the same namespace. */
    public static List<Team> others() {
        return List.of(new Team("foreign-ns", OWN, "foreign-ns"), new Team("default", "foreign-app", "foreign-app"));
    }

    public ServiceKey service() {
        return new ServiceKey(expand("$ns"), expand("$service"));
    }

    /** Returns false if this team is outside the default namespace, and the request has no variable that reaches another one. */
    boolean canBeNamedBy(String template) {
        return service().namespace().equals("default")
                || Stream.of("$ns", "$lease", "$session").anyMatch(template::contains);
    }

    public void set(String variable, Object value) {
        variables.put(variable, value.toString());
    }

    /** Replaces the variables in a text with the values of this team. */
    public String expand(String text) {
        return VARIABLE.matcher(text).replaceAll(name -> Objects.requireNonNull(variables.get(name.group(1)), text));
    }
}
