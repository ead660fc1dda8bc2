package io.serviceregistry.node.protocol.rest;

import static io.serviceregistry.node.protocol.rest.RestServerFixture.PAYMENTS;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests over real HTTP that an unset variable does not widen a write, and that generated clients can still send defaults. */
class EmptyScopeGuardTest {
    private static RestServerFixture rest;

    @BeforeAll
    static void open() throws Exception {
        rest = RestServerFixture.open();
    }

    @AfterAll
    static void close() throws Exception {
        rest.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            host        | 'service':'pay', 'host':''
            host        | 'service':'pay', 'host':' '
            host        | 'service':'pay', 'host':null
            host        | 'all_namespaces':true, 'zone':'a', 'host':''
            zone        | 'service':'pay', 'zone':'', 'host':''
            zone        | 'service':'pay', 'zone':' '
            selector    | 'service':'pay', 'selector':''
            selector    | 'service':'pay', 'selector':' '
            instance_id | 'service':'pay', 'instanceId':''
            instance_id | 'service':'pay', 'instance_id':' '
            namespace   | 'namespace':'', 'zone':'a'
            namespace   | 'namespace':'', 'service':'pay'
            service     | 'service':'', 'zone':'a'
            service     | 'service':' ', 'zone':'a'
            host        | 'service':'pay', 'instance_id':null, 'zone':null, 'host':'', 'selector':null
            """)
    void anEmptyFieldOfAGroupIsRejected(String field, String group) throws Exception {
        assertRejected("group." + field, send("POST", "/v1/overrides:drain", "{'group':{" + group + "}}"));
        assertRejected("group." + field, send("POST", "/v1/overrides:undrain", "{'group':{" + group + "}}"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'service':'pay'",
                "'namespace':'', 'allNamespaces':false, 'service':'pay', 'instanceId':'', 'zone':'', 'host':'', 'selector':''",
                "'service':'', 'instance_id':'', 'zone':'', 'host':'10.0.0.7', 'selector':''",
                "'service':null, 'instance_id':null, 'zone':'a', 'host':null, 'selector':null",
                "'service':'pay', 'instance_id':'p1', 'host':''",
                "'service':'pay', 'instance_id':'', 'host':'10.0.0.7'"
            })
    void defaultsBesideARealScopeAreAccepted(String group) throws Exception {
        rest.ok(send("POST", "/v1/overrides:drain", "{'group':{" + group + "}}"));
        rest.ok(send("POST", "/v1/overrides:undrain", "{'group':{" + group + "}}"));
    }

    @ParameterizedTest
    @CsvSource({"selector,''", "selector,' '", "instance_id,''", "instance_id,' '"})
    void anEmptyFieldDoesNotChangeTheWeightOfTheWholeService(String field, String value) throws Exception {
        String path = PAYMENTS + "/weight-override";
        String body = "{'weight':1, '%s':'%s'}".formatted(field, value);
        rest.ok(send("PUT", path, "{'weight':7, 'instance_id':'', 'selector':''}"));

        assertRejected(field, send("POST", PAYMENTS + "/traffic", body));
        assertRejected(field, send("PUT", path, body));
        assertRejected(field, send("DELETE", path + '?' + field + '=' + value.replace(" ", "%20"), ""));

        assertThat(rest.ok(rest.get("/v1/weight-overrides")).findValuesAsText("weight"))
                .containsExactly("7");
        rest.ok(send("DELETE", path + "?instance_id=&selector=", ""));
    }

    @Test
    void allKeysAreDeletedOnlyIfThePrefixIsOmitted() throws Exception {
        String path = "/v1/namespaces/default/keys/value";
        rest.ok(send("PUT", path, "{'key':'a', 'text':'1'}"));

        assertRejected("key", send("DELETE", path + "?key=&prefix=true", ""));
        assertThat(rest.ok(rest.get("/v1/namespaces/default/keys")).findValuesAsText("key"))
                .containsExactly("a");

        rest.ok(send("DELETE", path + "?prefix=true", ""));
        assertThat(rest.ok(rest.get("/v1/namespaces/default/keys")).findValuesAsText("key"))
                .isEmpty();
    }

    @Test
    void aBlankNamespaceInThePathIsNotTheDefaultNamespace() throws Exception {
        assertRejected("namespace", send("DELETE", "/v1/namespaces/%20/keys/value?prefix=true", ""));
    }

    private static void assertRejected(String field, HttpResponse<String> response) throws Exception {
        assertThat(rest.problem(response, 400, "INVALID_FIELD").get("detail").asText())
                .startsWith(field + ':');
    }

    private static HttpResponse<String> send(String method, String path, String body) throws Exception {
        return rest.send(method, path, body.replace('\'', '"'));
    }
}
