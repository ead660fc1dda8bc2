package io.serviceregistry.node.protocol.consul;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;

/** Tests that errors of the Consul API name the field of the request and a remedy, and never a field of the registry's schema. */
class ConsulFieldErrorsTest {
    /** In a request, {@code <N:TEXT>} stands for N copies of the text, with {@code #} replaced by the number of the copy. */
    private static final Pattern REPETITION = Pattern.compile("<(\\d+):([^>]*)>");

    private static final String CASES = """
        AGENT {'Port':1}                                      | Missing service name: set Name
        AGENT {'Name':5}                                      | Request decode failed: Name: the number '5' (expected: a string)
        AGENT {'Name':'a','Tags':'v1'}                        | Request decode failed: Tags: the string 'v1' (expected: an array)
        AGENT {'Name':'<40::>'}                               | Invalid Name: '<40::>' (expected: at most 255 characters, where
        AGENT {'Name':'a','ID':'<90:ä>'}                      | Invalid ID: 'ää
        AGENT {'Name':'a','ID':'a/','Check':{'TTL':'1s'}}     | Invalid ID: 'a/'
        AGENT {'Name':'a','Address':'h:70000'}                | Invalid Address: 'h:70000' (expected: the name or IP address
        AGENT {'Name':'a','Meta':{'a b':'c'}}                 | Invalid Meta: 'a b' (expected: keys of 1..128 bytes
        AGENT {'Name':'a','Meta':{<64:'k#':'v',>'k':'v'}}     | Invalid Meta: 65 of them (expected: at most 64)
        AGENT {'Name':'a','Meta':{'k':'\\ud800'}}             | Invalid Meta: malformed Unicode (expected:
        AGENT {'Name':'a','Tags':['\\ud800']}                 | Invalid Tags: malformed Unicode
        AGENT {'Name':'a','TaggedAddresses':{'\\ud800':{}}}   | body: line 1, column 39: Broken surrogate pair in field name
        AGENT {'Name':'a','Kind':'connect-proxy'}             | Connect is not supported by this registry: remove Kind
        CHECK 'TTL':'soon'}}                                  | Invalid TTL: 'soon' (expected: a duration
        CHECK 'TTL':'1s','Notes':'\\ud800'}}                  | Invalid Notes: malformed Unicode
        CHECK 'TTL':'1s','CheckID':'c/'}}                     | Invalid CheckID: 'c/'
        CHECK 'Args':['ls']}}   | Scripts are disabled on this agent: the registry runs no commands. Replace Args with TTL
        PROBE 'HTTP':'http://h/<1100:a>'}}                    | Invalid check HTTP: '/aaa
        PROBE 'GRPC':'h:1/a b'}}                              | Invalid check GRPC: 'a b'
        PROBE 'HTTP':'http://h','Method':'PUT'}}              | Invalid check Method: 'PUT' (expected: one of
        PROBE 'HTTP':'http://h','Header':{'a b':['c']}}}      | Invalid check Header: 'a b'
        PROBE 'HTTP':'http://h','Header':{'a':['(hidden)']}}} | Invalid check Header: a value is (hidden) (expected: the real
        PROBE 'HTTP':'http://h','Header':{'a':['<9000:b>']}}} | Invalid check Header, HTTP or GRPC: 90
        AGENT {'Name':'a','Checks':[<17:{'TTL':'1s'},>{}]}    | Invalid Checks: 17 of them (expected: at most 16)
        AGENT {'Name':'a','Checks':[<16:{'TCP':'h#:1','Interval':'1s'},>{}]} | Invalid Checks: too many (expected: at most 15
        PUT agent/check/register {'Name':'c/','ServiceID':'a','TTL':'1s'}    | Invalid Name: 'c/'
        CATALOG 'Service':{'ID':'a'}}                         | Missing service name: set Service.Service
        CATALOG 'Service':{'Service':'a/'}}                   | Invalid Service.Service: 'a/'
        CATALOG 'Service':{'Service':'<256:a>','ID':'a'}}     | Invalid Service.Service: 'aaa
        CATALOG 'Service':{'Service':'a'},'NodeMeta':{'k':'\\ud800'}}        | Invalid NodeMeta: malformed Unicode
        PUT catalog/register {'Service':{'Service':'a'}}      | Must provide node: set Node
        GET health/service/a?index=x                          | Invalid index: 'x' (expected: the X-Consul-Index
        GET health/service/a?passing=yes                      | Invalid value for ?passing (expected: true or false)
        """.replace("PROBE ", "CHECK 'Interval':'1s',")
            .replace("CHECK ", "AGENT {'Name':'a','Check':{")
            .replace("AGENT ", "PUT agent/service/register ")
            .replace("CATALOG ", "PUT catalog/register {'Node':'n','Address':'h',");

    @Test
    void anErrorNamesTheFieldAsTheCallerWroteIt() throws Exception {
        try (ConsulApiFixture agent = new ConsulApiFixture()) {
            SoftAssertions.assertSoftly(softly -> CASES.lines()
                    .map(line -> line.split(" *\\| ", 2))
                    .forEach(row -> softly.assertThat(agent.send(expand(row[0])))
                            .as(row[0])
                            .startsWith("400 " + expand(row[1]))
                            .doesNotContainPattern("instance\\.|origin\\.|_millis|probe\\.")));
            assertThat(agent.index("catalog/services")).isEqualTo(1);
        }
    }

    @Test
    void aHeartbeatWithMalformedOutputSucceeds() throws Exception {
        try (ConsulApiFixture agent = new ConsulApiFixture()) {
            agent.register("'Name':'a','Check':{'TTL':'10s'}");
            agent.put("agent/check/update/service:a {'Status':'passing','Output':'cut \\ud83d'}");
            assertThat(agent.spec("a").checks().get(0).output()).isEqualTo("cut ");
        }
    }

    private static String expand(String text) {
        return REPETITION
                .matcher(text)
                .replaceAll(match -> IntStream.range(0, Integer.parseInt(match.group(1)))
                        .mapToObj(i -> match.group(2).replace("#", Integer.toString(i)))
                        .collect(Collectors.joining()));
    }
}
