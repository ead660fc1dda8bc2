package io.serviceregistry.cli.agent.consul.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.serviceregistry.checks.ProbeTarget;
import io.serviceregistry.cli.definition.CheckKind;
import io.serviceregistry.cli.definition.DefinitionException;
import io.serviceregistry.internal.ProbeSyntax;
import io.serviceregistry.node.api.validation.ParsedEndpoint;
import io.serviceregistry.node.protocol.consul.model.ConsulApiException;
import io.serviceregistry.node.protocol.consul.model.ConsulCheckDefinition;
import io.serviceregistry.node.protocol.consul.model.ConsulInstanceData;
import io.serviceregistry.node.protocol.consul.model.ConsulJsonObject;
import io.serviceregistry.node.protocol.consul.model.ConsulRegistration;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a node and the agent understand a Consul check alike. Only parses; no probe is sent. */
class ConsulCheckParsersTest {
    private static final String REJECTED = "rejected";

    /** The second column has the type, the host and port, and any TLS settings. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        'HTTP':'http://web:8080/health?a=1#b'                                  | http web 8080
        'HTTP':'http://[127.0.0.1]:9998/health'                                | http 127.0.0.1 9998
        'HTTP':'http://[web]:9998'                                             | http web 9998
        'HTTP':'HTTPS://user:p@w@[fd00::7]'                                    | http fd00::7 443 tls
        'HTTP':' http://pay_api:/a b '                                         | http pay_api 80
        'HTTP':'http://:8080?a'                                                | http localhost 8080
        'HTTP':'https://web','TLSServerName':'db.test','TLSSkipVerify':true    | http web 443 tls unverified db.test
        'HTTP':'http://web','Method':'post','DisableRedirects':true,'TTL':'0s' | http web 80
        'HTTP':'http://web','Header':{'A':['1'],'a':['2'],'Connection':['x']}  | http web 80
        'HTTP':'http://web','TCPUseTLS':true,'GRPCUseTLS':true,'Shell':'sh'    | http web 80
        'TCP':'[10.0.0.7]:5432'                                                | tcp 10.0.0.7 5432
        'TCP':':5432'                                                          | tcp localhost 5432
        'TCP':'db:5432','Method':'GET','Header':{'A':['1']},'Body':'x'         | tcp db 5432
        'TCP':'db:5432','TLSServerName':'db.test','TLSSkipVerify':true         | tcp db 5432
        'TCP':'db:5432','TCPUseTLS':true,'TLSServerName':'db.test'             | tcp db 5432 tls db.test
        'TCP':'db:5432','TCPUseTLS':true,'TLSSkipVerify':true                  | tcp db 5432 tls unverified
        'TCP':'db:1','SuccessBeforePassing':101,'FailuresBeforeCritical':120   | tcp db 1
        'TCP':'db:1','FailuresBeforeWarning':1,'FailuresBeforeCritical':3      | tcp db 1
        'TCP':'db:1','Timeout':'5m','OutputMaxSize':9,'H2PingUseTLS':true      | tcp db 1
        'GRPC':'[::1]:9000/shop.Cart','Method':'PUT'                           | grpc ::1 9000
        'GRPC':'shop:9000','GRPCUseTLS':true,'TLSServerName':'shop.test'       | grpc shop 9000 tls shop.test
        'TTL':'30s','SuccessBeforePassing':2,'FailuresBeforeCritical':3        | ttl
        'TTL':'30s','Method':'GET','Header':{'A':['1']},'TLSServerName':'a'    | ttl
        'HTTP':'web/health'                                                    | rejected
        'HTTP':'tcp://web:1'                                                   | rejected
        'HTTP':'http://web:70000'                                              | rejected
        'HTTP':'http://web','Header':{'a b':['1']}                             | rejected
        'HTTP':'http://web','Header':{'A':['1\\r\\nB: 2']}                     | rejected
        'HTTP':'http://web','Method':'G T'                                     | rejected
        'HTTP':'http://web','Status':'fine'                                    | rejected
        'HTTP':'http://web','TTL':'1s'                                         | rejected
        'TCP':'db'                                                             | rejected
        'TCP':'db:0'                                                           | rejected
        'TCP':'user@db:1'                                                      | rejected
        'TCP':'db:1','Timout':'1s'                                             | rejected
        'TTL':'0s'                                                             | rejected
        'UDP':'db:53'                                                          | rejected
        'H2PING':'db:1'                                                        | rejected
        'DockerContainerID':'a','Args':['ls']                                  | rejected
        """)
    void bothParsersAgree(String fields, String expected) throws JsonProcessingException {
        assertThat(ofNode(fields)).as("node").isEqualTo(expected);
        assertThat(ofAgent(fields)).as("agent").isEqualTo(expected);
    }

    /** Any caller can give a node a check, so a node runs no command, changes nothing, and reads nothing on the caller's behalf. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        'Args':['ls']                                      | script
        'AliasService':'db'                                | alias
        'HTTP':'http://web','Method':'PUT'                 | http web 80
        'HTTP':'http://web','Method':'POST','Body':'{}'    | http web 80
        'HTTP':'http://web','Header':{'Upgrade':['other']} | http web 80
        """)
    void aNodeRejectsWhatOnlyTheAgentCanRunSafely(String fields, String expected) throws JsonProcessingException {
        assertThat(ofNode(fields)).isEqualTo(REJECTED);
        assertThat(ofAgent(fields)).isEqualTo(expected);
    }

    private static String ofNode(String fields) throws JsonProcessingException {
        try {
            ConsulRegistration service = ConsulRegistration.ofAgent(
                    new ConsulInstanceData.Node("n", "127.0.0.1", Map.of()),
                    new ConsulJsonObject("body", new ObjectMapper().readTree(service(fields))));
            var unused = service.toValidDraft("default", "Name");
            ConsulCheckDefinition check = service.checks().get(0);
            if (check.probe() == null) {
                return check.label().type();
            }
            ParsedEndpoint endpoint = ParsedEndpoint.of(check.target());
            return describe(
                    check.label().type(),
                    new ProbeTarget(
                            endpoint.host(),
                            endpoint.port(),
                            endpoint.scheme().endsWith("s"),
                            check.probe().skipVerify(),
                            ProbeSyntax.serverName(check.target())));
        } catch (ConsulApiException e) {
            return REJECTED;
        }
    }

    private static String ofAgent(String fields) {
        try {
            AgentCheckDefinition check = AgentServiceDefinition.read(ConsulFields.ofRequest(service(fields)))
                    .checks()
                    .get(0);
            if (check.kind() instanceof CheckKind.Http http) {
                return describe(check.type(), http.target());
            }
            if (check.kind() instanceof CheckKind.Tcp tcp) {
                assertThat(tcp.handshake()).isEqualTo(tcp.target().tls());
                return describe(check.type(), tcp.target());
            }
            return check.kind() instanceof CheckKind.Grpc grpc ? describe(check.type(), grpc.target()) : check.type();
        } catch (DefinitionException e) {
            return REJECTED;
        }
    }

    private static String service(String fields) {
        return ("{'Name':'a','Check':{'Interval':'10s'," + fields + "}}").replace('\'', '"');
    }

    private static String describe(String type, ProbeTarget target) {
        String tls = " tls " + (target.skipVerify() ? "unverified " : "") + target.serverName();
        return (type + ' ' + target.host() + ' ' + target.port() + (target.tls() ? tls : "")).strip();
    }
}
