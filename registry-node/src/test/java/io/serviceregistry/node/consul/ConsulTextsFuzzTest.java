package io.serviceregistry.node.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.node.core.model.Origin;
import io.serviceregistry.node.testkit.Fuzz;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests and fuzzes the parsers of the Consul API. */
class ConsulTextsFuzzTest {
    private static final Document.Node NODE = new Document.Node("n", "10.0.0.7", Map.of());

    @Test
    void aRegistrationIsTakenOrRefused() {
        String good =
                "{'Name':'a','Port':1,'Tags':['t'],'Meta':{'k':'v'},'Checks':[{'TTL':'1m3.5s'},{'HTTP':'http://[::1]:1/a','Interval':'1s'}]}";
        Fuzz.text(ConsulTextsFuzzTest.class, good.replace('\'', '"'), Refusal.class, text -> {
            try {
                var unused = Registration.ofAgent(NODE, new Fields("body", Agent.JSON.readTree(text)))
                        .toDraft("default", false);
            } catch (JsonProcessingException e) {
                throw Refusal.invalid("no JSON");
            }
        });
    }

    @Test
    void aFilterIsObeyedOrRefused() throws Exception {
        JsonNode row = Agent.json(
                "{'Service':{'Tags':['a b'],'Port':1,'Meta':{'x.y':'1'}},'Checks':[{'Status':'passing'},{'Status':'critical'}]}");
        List<String> holding = List.of(
                "`a b` in Service.Tags",
                "a not in Service.Tags",
                "Service.Meta contains \"x.y\"",
                "Service.Meta[\"x.y\"] == 1",
                "Node.Meta.x != 1",
                "Node.Meta is empty",
                "Service.Tags is not empty",
                "Checks.Status==critical",
                "Service.Port == 1 or Service.Port == 2 and Service.Port == 3");
        for (String text : holding) {
            assertThat(FilterText.read(text, FilterText.OF_HEALTH)).as(text).accepts(row);
            assertThat(FilterText.read("not (" + text + ')', FilterText.OF_HEALTH))
                    .as(text)
                    .rejects(row);
        }
        for (String text :
                List.of("Service.ID matches a", "Service.ID == \"a", "Service.ID == a b", "(".repeat(9_000))) {
            assertThatThrownBy(() -> FilterText.read(text, FilterText.OF_HEALTH))
                    .isInstanceOf(Refusal.class);
        }
        Fuzz.text(ConsulTextsFuzzTest.class, String.join(" and ", holding), Refusal.class, text -> {
            var unused = FilterText.read(text, FilterText.OF_HEALTH).test(row);
        });
    }

    @Test
    void aWaitIsFiveMinutesUnlessItIsGivenAndTenAtMost() {
        assertThat(Stream.of("", "0s", "120000ms", "1m30s", "1.1s", "9".repeat(60) + 'h')
                        .map(Queries::waitMillis))
                .containsExactly(300_000L, 300_000L, 120_000L, 90_000L, 1_100L, 600_000L);
    }

    @Test
    void localhostInACheckIsTheCallersHost() throws Exception {
        for (String target : List.of("localhost:1", "127.0.0.1:1", "[::1]:1", ":1")) {
            Fields check = new Fields("check", Agent.json("{'TCP':'" + target + "','Interval':'1s'}"));
            assertThat(Probed.read("tcp", check, NODE.address()).target()).isEqualTo("tcp://10.0.0.7:1");
        }
    }

    @Test
    void aStoredDocumentKeepsItsNames() throws Exception {
        JsonNode stored = Agent.json("""
                {'node':{'name':'n','address':'h','meta':{}},'service':{'id':'a','address':'','port':1,'tags':['t'],'passing':2,'warning':1,
                'tagOverride':true,'taggedAddresses':{'wan':{'host':'w','port':2}}},'copied':true,'maintenance':{'ofService':'s','ofNode':'n'},
                'checks':[{'id':'c','name':'d','notes':'e','type':'ttl','added':true}]}""");
        Document read = Document.of(Agent.foreign("a", "n/a")
                .origin(new Origin("consul", stored.toString()))
                .build());
        assertThat(Agent.json(read.toOrigin().document())).isEqualTo(stored);
    }
}
