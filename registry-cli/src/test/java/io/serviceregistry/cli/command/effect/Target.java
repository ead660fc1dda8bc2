package io.serviceregistry.cli.command.effect;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.cli.command.effect.TargetNode.Result;
import io.serviceregistry.node.testkit.AuthFixtures;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The kinds of object that a change can name, with the HTTP requests that create one as {@code $t} in the namespace {@code $ns}. */
enum Target {
    INSTANCE(Requests.REGISTER),
    LEASE(Requests.REGISTER),
    OVERRIDE(
            Requests.REGISTER,
            "PUT /v1/namespaces/$ns/services/$t/instances/$t/override {'status': 'DOWN'}",
            "PUT /v1/namespaces/$ns/services/$t/override {'status': 'DOWN'}",
            "PUT /v1/namespaces/$ns/zones/$t/override {'status': 'DOWN'}"),
    WEIGHT(Requests.REGISTER, "PUT /v1/namespaces/$ns/services/$t/weight-override {'instance_id': '$t', 'weight': 7}"),
    KEY("PUT /v1/namespaces/$ns/keys/value {'key': '$t', 'text': 'old'}"),
    SESSION(Requests.OPEN_SESSION),
    /** A session, by its name instead of its id. */
    NAMED(Requests.OPEN_SESSION),
    LOCK(Requests.OPEN_SESSION, "POST /v1/namespaces/$ns/locks/acquire {'name': 'l$id', 'session_id': $id}"),
    QUOTA("PUT /v1/namespaces/$t/quota {'max_instances': 5}"),
    GRANT("POST /v1/grants {'who': 'jwt:$t', 'rules': [{'verbs': ['DISCOVER'], 'namespace': 'a', 'service': 'b'}]}"),
    TOKEN("POST /v1/grants {'who': 'token:$t', 'token_hash': '$hash'}"),
    REMOTE(
            "POST /v1/remotes {'remote': {'name': '$t', 'addresses': ['127.0.0.1:1'], 'home_namespaces': ['$t']}, 'skip_check': true}"),
    SIMPLE("POST /register {'serviceName': '$t', 'host': 'h', 'port': 1}"),
    SIMPLE_ADDRESS("POST /register {'serviceName': '$t', 'serviceAddress': 'h:1'}"),
    EUREKA(
            "POST /eureka/apps/$t {'instance': " + Requests.EUREKA + '}',
            "PUT /eureka/apps/$t/$t/status?value=OUT_OF_SERVICE"),
    EUREKA_COPY("POST /eureka/peerreplication/batch {'replicationList': [{'action': 'Register', 'instanceInfo': "
            + Requests.EUREKA + "}]}"),
    CONSUL("PUT /v1/agent/service/register {'Name': '$t', 'Check': {'TTL': '1h'}}"),
    CONSUL_NODE(
            "PUT /_node/$t/v1/agent/heartbeat {'TTL': '1h'}",
            "PUT /_node/$t/v1/agent/service/register {'Name': '$t', 'Check': {'TTL': '1h', 'Status': 'passing'}}"),
    CONSUL_SESSION("PUT /v1/session/create {'Name': '$t', 'TTL': '1h', 'NodeChecks': []}"),
    /** A member, or a service in self-preservation, which one healthy node cannot have. */
    NONE;

    /** The requests that several kinds or cases share. */
    static final class Requests {
        static final String EUREKA =
                "{'app': '$t', 'instanceId': '$t', 'hostName': 'h', 'ipAddr': '10.0.0.7', 'dataCenterInfo': {'name': 'MyOwn'}, 'leaseInfo': {'durationInSecs': 3600}}";
        private static final String REGISTER =
                "POST /v1/namespaces/$ns/services/$t/instances {'instance': {'key': {'instance_id': '$t'}, 'zone': '$t', 'endpoints': [{'uri': 'http://$t:80'}], 'lease': {'ttl_millis': 3600000}, 'checks': [{'name': 'disk', 'status': 'passing'}]}}";
        private static final String OPEN_SESSION =
                "POST /v1/namespaces/$ns/sessions {'name': '$t', 'ttl_millis': 3600000}";

        private Requests() {}
    }

    private static final Pattern ID = Pattern.compile("\"(?:lease_id|id|ID)\": ?\"([^\"]+)\"");

    private final String requests;

    Target(String... requests) {
        this.requests = String.join("\n", requests);
    }

    /** Returns false if the objects of this kind belong to the whole cluster. */
    boolean hasNamespace() {
        return !List.of(QUOTA, GRANT, TOKEN, REMOTE, NONE).contains(this);
    }

    /** Returns a well-formed identifier that no object has. */
    String absent(String name) {
        return Map.of(LEASE, "7", SESSION, "7", LOCK, "7", CONSUL_SESSION, "00000000-0000-0000-0000-000000000007")
                .getOrDefault(this, name);
    }

    /** Returns the identifier that an unset variable gives. In JSON, a number becomes 0. */
    String blank(boolean json) {
        return json && List.of(LEASE, SESSION, LOCK).contains(this) ? "0" : "";
    }

    /** Creates an object, and returns its identifier. The compatible APIs serve only "default", so elsewhere a native instance stands in. */
    String create(TargetNode node, String namespace, String name) throws IOException, InterruptedException {
        if (!namespace.equals("default") && !requests.contains("$ns")) {
            return absent(INSTANCE.create(node, namespace, name));
        }
        String id = "";
        for (String request : requests.lines().toList()) {
            Result result = node.http(request.replace("$ns", namespace)
                    .replace("$t", name)
                    .replace("$id", id)
                    .replace("$hash", AuthFixtures.hash(name)));
            assertThat(result.succeeded()).as("%s: %s", request, result.text()).isTrue();
            Matcher found = ID.matcher(result.text());
            id = id.isEmpty() && found.find() ? found.group(1) : id;
        }
        return absent(name).equals(name) ? name : id;
    }
}
