package io.serviceregistry.node.protocol.consul;

import static io.serviceregistry.node.protocol.consul.ConsulApiFixture.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests the fields of services and nodes that a Consul agent derives, and those of later Consul versions. */
class ConsulServiceFieldsTest {
    private static final String PORTS =
            "[{'Name':'admin','Port':81,'Default':false},{'Name':'http','Port':8080,'Default':true}]";

    @AutoClose
    private final ConsulApiFixture api = new ConsulApiFixture();

    ConsulServiceFieldsTest() throws Exception {}

    @Test
    void theDefaultOfTheNamedPortsIsThePortOfTheService() throws Exception {
        api.register("'Name':'web','Ports':" + PORTS);

        JsonNode listed = api.get("catalog/service/web").get(0);
        assertThat(listed.path("ServicePorts")).isEqualTo(json(PORTS));
        assertThat(listed.path("ServicePort").asInt()).isEqualTo(8080);
        assertThat(api.spec("web").endpoints().get(0).uri()).isEqualTo("http://127.0.0.1:8080");
        assertThat(api.serviceIds("health/service/web?filter=Service.Ports.Name==admin"))
                .containsExactly("web");
        api.register("'Name':'web','Port':8080,'Ports':" + PORTS);
    }

    @Test
    void ambiguousPortsAreRejected() {
        for (String fields : List.of(
                "'Port':1,'Ports':" + PORTS,
                "'Ports':[{'Name':'a','Port':1}]",
                "'Ports':[{'Port':1,'Default':true}]",
                "'Ports':[{'Name':'a','Default':true}]",
                "'Ports':[{'Name':'a','Port':1,'Default':true},{'Name':'a','Port':2}]",
                "'Ports':[{'Name':'a','Port':1,'Default':true},{'Name':'b','Port':2,'Default':true}]")) {
            assertThat(api.send("PUT agent/service/register {'Name':'web'," + fields + '}'))
                    .startsWith("400 ")
                    .contains("Ports");
        }
    }

    @Test
    void theLocalityIsReturnedAndSetsTheZone() throws Exception {
        String locality = "{'Region':'eu','Zone':'eu-1a'}";
        api.register("'Name':'web','Locality':" + locality);
        api.put("agent/service/maintenance/web?enable=true");

        assertThat(api.get("agent/service/web").path("Locality")).isEqualTo(json(locality));
        assertThat(api.spec("web").zone()).isEqualTo("eu-1a");
        assertThat(api.serviceIds("health/service/web?filter=Service.Locality.Region==eu"))
                .containsExactly("web");
    }

    @Test
    void anAgentRegistrationGetsTheTaggedAddressesOfItsIpVersion() throws Exception {
        api.register(
                "'Name':'four','Address':'10.1.1.1','Port':1,'TaggedAddresses':{'wan_ipv4':{'Address':'192.0.2.1','Port':2}}");
        api.register("'Name':'six','Address':'fd00::1'");
        api.register("'Name':'named','Address':'db.example'");
        api.put(
                "catalog/register {'Node':'ext','Address':'10.2.2.2','Service':{'Service':'ext','Address':'10.2.2.3'}}");

        assertThat(api.get("agent/service/four").path("TaggedAddresses"))
                .isEqualTo(json(
                        "{'lan_ipv4':{'Address':'10.1.1.1','Port':1},'wan_ipv4':{'Address':'192.0.2.1','Port':2}}"));
        assertThat(api.get("agent/service/six").path("TaggedAddresses").fieldNames())
                .toIterable()
                .containsExactly("lan_ipv6", "wan_ipv6");
        assertThat(api.get("agent/service/named").path("TaggedAddresses")).isEmpty();
        assertThat(api.findValues("lan_ipv4", "catalog/service/named")).containsExactly("127.0.0.1");
        assertThat(api.send("GET catalog/service/ext")).doesNotContain("ipv4");
    }

    @Test
    void aServiceKeepsSerfHealthWhenItsTagsAreChangedInTheCatalog() throws Exception {
        api.register("'Name':'db','Tags':['writer'],'EnableTagOverride':true");

        api.put("catalog/register {'Node':'127.0.0.1','SkipNodeUpdate':true,'Service':{'Service':'db','Tags':['r']}}");

        assertThat(api.get("health/service/db").at("/0/Service/Tags")).isEqualTo(json("['r']"));
        assertThat(api.findValues("CheckID", "health/service/db")).containsExactly("serfHealth");
    }

    @Test
    void aCallerWithoutServicesFindsItsOwnNodeAndOthersDoNot() throws Exception {
        assertThat(api.send("GET /_node/other/v1/catalog/node/127.0.0.1")).isEqualTo("200 null");

        JsonNode own = api.get("catalog/node/127.0.0.1");
        assertThat(own.at("/Node/ID")).isEqualTo(api.get("agent/self").at("/Config/NodeID"));
        assertThat(own.at("/Node/Address").asText()).isEqualTo("127.0.0.1");
        assertThat(own.path("Services")).isEqualTo(json("{}"));
        assertThat(api.get("catalog/node-services/127.0.0.1").path("Node")).isEqualTo(own.path("Node"));
        assertThat(api.findValues("CheckID", "health/node/127.0.0.1")).containsExactly("serfHealth");

        assertThat(api.send("GET /_node/other/v1/catalog/node/127.0.0.1")).isEqualTo("200 null");
        assertThat(api.send("GET /_node/other/v1/health/node/127.0.0.1")).isEqualTo("200 []");
    }

    @Test
    void theSocketPathIsReturnedAndCanBeFiltered() throws Exception {
        api.register("'Name':'web','SocketPath':'/run/web.sock'");

        assertThat(api.findValues("ServiceSocketPath", "catalog/service/web")).containsExactly("/run/web.sock");
        assertThat(api.findValues("SocketPath", "agent/services?filter=SocketPath+contains+web"))
                .containsExactly("/run/web.sock");
    }

    @Test
    void aLocalServiceHasNoPeer() throws Exception {
        api.register("'Name':'web'");

        for (String selector : List.of("Service.PeerName", "Node.PeerName", "Checks.PeerName")) {
            assertThat(api.serviceIds("health/service/web?filter=" + selector + "==%22%22"))
                    .containsExactly("web");
            assertThat(api.serviceIds("health/service/web?filter=" + selector + "==west"))
                    .isEmpty();
        }
        assertThat(api.send("GET peerings")).isEqualTo("404 '/v1/peerings' is not supported by this registry");
    }
}
