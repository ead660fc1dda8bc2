package io.serviceregistry.node.protocol.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.internal.consul.ConsulFilterParser;
import io.serviceregistry.internal.consul.ConsulFilterRegexes;
import io.serviceregistry.internal.consul.ConsulProbe;
import io.serviceregistry.node.core.catalog.ProtocolSpecificData;
import io.serviceregistry.node.protocol.consul.model.ConsulApiException;
import io.serviceregistry.node.protocol.consul.model.ConsulInstanceData;
import io.serviceregistry.node.protocol.consul.model.ConsulJsonObject;
import io.serviceregistry.node.protocol.consul.model.ConsulReadOptions;
import io.serviceregistry.node.protocol.consul.model.ConsulRegistration;
import io.serviceregistry.node.protocol.consul.model.FilterBudget;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ParserFuzzer;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests and fuzzes the parsers of the Consul API. */
class ConsulParsersFuzzTest {
    private static final ConsulInstanceData.Node NODE = new ConsulInstanceData.Node("n", "10.0.0.7", Map.of());

    @Test
    void aRegistrationIsParsedOrRejected() {
        String valid =
                "{'Name':'a','Port':1,'Tags':['t'],'Meta':{'k':'v'},'Checks':[{'TTL':'1m3.5s'},{'HTTP':'http://[::1]:1/a','Interval':'1s'}]}";
        ParserFuzzer.text(ConsulParsersFuzzTest.class, valid.replace('\'', '"'), ConsulApiException.class, text -> {
            try {
                var unused = ConsulRegistration.ofAgent(
                                NODE, new ConsulJsonObject("body", ConsulApiFixture.JSON.readTree(text)))
                        .toDraft("default", false);
            } catch (JsonProcessingException e) {
                throw ConsulApiException.invalid("no JSON");
            }
        });
    }

    @Test
    void aFilterIsEvaluatedOrRejected() throws Exception {
        JsonNode row = ConsulApiFixture.json(
                "{'Service':{'Tags':['a b'],'Port':1,'Meta':{'x.y':'1'}},'Checks':[{'Status':'passing'},{'Status':'critical'}]}");
        List<String> matching = List.of(
                "`a b` in Service.Tags",
                "a not in Service.Tags",
                "Service.Meta contains \"x.y\"",
                "Service.Meta[\"x.y\"] == 1",
                "Node.Meta.x != 1",
                "Node.Meta is empty",
                "Checks.Status matches \"^[[:alpha:]]{4}\\\\w\"",
                "Node.Meta.x not matches `(a*)*b`",
                "\"a\\u0020b\" in Service.Tags",
                "Service.Connect.Native == false",
                "Service.TaggedAddresses.wan.Port != 1",
                "Service.Tags is not empty",
                "Checks.Status==critical",
                "any Checks as c { c.Status != passing and all c.ServiceTags as t { t == x } }",
                "not all Checks as _, c { c.Status == passing }",
                "any Service.Meta as k { k matches `^x` }",
                "all Service.Meta as k, v { k == \"x.y\" and v == 1 }",
                "any Service.Tags as i, t { i == 0 and t contains b }",
                "not any Node.Meta as k { k != x }",
                "any not in Service.Tags",
                "Service.Port == 1 or Service.Port == 2 and Service.Port == 3");
        for (String text : matching) {
            assertThat(parseFilter(text)).as(text).accepts(row);
            assertThat(parseFilter("not (" + text + ')')).as(text).rejects(row);
        }
        for (String text : List.of(
                "Service.ID matches `(`",
                "Service.ID matches `(((a{999}){999}){999}){999}`",
                "Service.ID matches `a{999}\\Q\\E{999}\\Q\\E{999}`",
                "Service.ID matches `a{600}` or Service.ID matches `a{600}`",
                "Service.ID == \"a",
                "Service.ID == a b",
                "any Service.Port as p { p == 1 }",
                "any Checks as c { c.Unknown == 1 }",
                "any Checks as c, c { c.Status == passing }",
                "any Checks as c { c.Status == passing",
                "any Checks as c { c.Status == passing } and c.Status == passing",
                "any Service.Tags as a { any Service.Tags as b { b == x } }",
                "(".repeat(9_000))) {
            assertThatThrownBy(() -> parseFilter(text)).isInstanceOf(ConsulApiException.class);
        }
        ParserFuzzer.text(
                ConsulParsersFuzzTest.class, String.join(" and ", matching), ConsulApiException.class, text -> {
                    var unused = parseFilter(text).test(row);
                });
    }

    @Test
    void aRegularExpressionMatchesAsInGoOrIsRejected() {
        List<String> matching = List.of(
                "",
                "b-1",
                "^web-\\d{2}$",
                "(?i)WEB",
                "^(?P<n>db|web)-[0-9[&]+?\\b",
                "x|.*2\\z",
                "[^]a]",
                "^[[:alpha:]]+\\Q-\\E");
        matching.forEach(regex -> assertThat(compile(regex)).as(regex).accepts("web-12"));
        for (String regex : List.of("^eb", "1$", "2.", "2\\s", "(|)".repeat(80) + "x", "^?".repeat(125) + "x")) {
            assertThat(compile(regex)).as(regex).rejects("web-12", "");
        }
        for (String regex : List.of("(|)".repeat(160) + "x", "^?".repeat(250) + "x", "(((^){999}){999}){999}x")) {
            assertThatThrownBy(() -> compile(regex)).isInstanceOf(ConsulApiException.class);
        }
        assertThat(compile("((a*)*)*b")).rejects("a".repeat(100)).accepts("a".repeat(100) + "-b");
        ParserFuzzer.text(ConsulParsersFuzzTest.class, String.join("|", matching), ConsulApiException.class, text -> {
            var unused = compile(text).test("web-12");
        });
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aRegularExpressionWhoseCaseFoldingWouldNeverEndIsRejected() {
        for (String regex : List.of("(?i)\u1C80", "(?si:\\x{1c88})", "(?i)[a-\uFFFD]", "(?i)[^a-\\\u4E00]")) {
            assertThatThrownBy(() -> compile(regex)).hasMessageContaining("with the flag i");
        }
        assertThat(compile("(?i)M\u00DCLLER-\u4E00.\\W[a-\u1C7F]")).accepts("m\u00FCller-\u4E00\u1C80 b");
        assertThat(compile("[a-\uFFFD]")).accepts("\u1C80");
    }

    @Test
    void theWaitTimeDefaultsToFiveMinutesAndIsCappedAtTen() {
        assertThat(Stream.of("", "0s", "120000ms", "1m30s", "1.1s", "9".repeat(60) + 'h')
                        .map(ConsulReadOptions::waitMillis))
                .containsExactly(300_000L, 300_000L, 120_000L, 90_000L, 1_100L, 600_000L);
    }

    @Test
    void localhostInACheckIsTheCallersHost() throws Exception {
        for (String target : List.of("localhost:1", "127.0.0.1:1", "[::1]:1", ":1")) {
            ConsulJsonObject check =
                    new ConsulJsonObject("check", ConsulApiFixture.json("{'TCP':'" + target + "','Interval':'1s'}"));
            assertThat(ConsulProbe.read("tcp", check, NODE.address()).target()).isEqualTo("tcp://10.0.0.7:1");
        }
    }

    @Test
    void theStoredDocumentKeepsItsFieldNames() throws Exception {
        JsonNode stored = ConsulApiFixture.json("""
                {'node':{'name':'n','address':'h','meta':{}},'service':{'id':'a','address':'','port':1,'tags':['t'],'passing':2,'warning':1,
                'tagOverride':true,'taggedAddresses':{'wan':{'host':'w','port':2}}},'copied':true,'maintenance':{'ofService':'s','ofNode':'n'},
                'checks':[{'id':'c','name':'d','notes':'e','type':'ttl','added':true}]}""");
        ConsulInstanceData read = ConsulInstanceData.of(ConsulApiFixture.nonConsulInstance("a", "n/a")
                .origin(new ProtocolSpecificData("consul", stored.toString()))
                .build());
        assertThat(ConsulApiFixture.json(read.toOrigin().document())).isEqualTo(stored);
    }

    private static Predicate<String> compile(String regex) {
        return new ConsulFilterRegexes("regex", budget()).compile(regex);
    }

    private static Predicate<JsonNode> parseFilter(String text) {
        return ConsulFilterParser.parse(List.of(text), ConsulFilterParser.HEALTH_SELECTORS, budget(), bytes -> {});
    }

    /** Returns a budget that does not run out. */
    private static FilterBudget budget() {
        FilterBudget budget = new FilterBudget(new ManualClock(), Runnable::run, () -> false);
        budget.spend(Long.MIN_VALUE / 2);
        return budget;
    }
}
