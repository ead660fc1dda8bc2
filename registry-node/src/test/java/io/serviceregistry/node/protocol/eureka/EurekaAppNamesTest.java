package io.serviceregistry.node.protocol.eureka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.net.URLEncoder;
import java.util.Locale;
import java.util.Map;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests the application names and metadata that Eureka accepts, but the registry's own API does not. */
class EurekaAppNamesTest {
    @AutoClose
    private final EurekaApiFixture api = new EurekaApiFixture();

    private final EurekaTestClient client = api.client;

    @Test
    void anApplicationNameMayBeAnyText() throws Exception {
        Map<String, String> services = Map.of(
                "Edge Gateway", "edge_x0020_gateway",
                "shop:cart", "shop_x003A_cart",
                "Größen", "gr_x00F6_ssen",
                "Straße", "strasse",
                "İl", "_x0130_L",
                "\"a\"&<b", "_x0022_a_x0022__x0026__x003C_b");
        for (var name : services.entrySet()) {
            String app = name.getKey().toUpperCase(Locale.ROOT);
            String path = "/apps/" + URLEncoder.encode(name.getKey(), UTF_8).replace("+", "%20");

            assertThat(register(path, name.getKey())).as(app).isEqualTo(204);
            assertThat(api.find(name.getValue() + "/a")).as(app).isPresent();
            assertThat(client.status("PUT", path + "/a")).isEqualTo(200);
            for (String list : new String[] {path, "/apps", "/apps/delta"}) {
                assertThat(client.get(list).findValues("name")).as(list).contains(app);
                assertThat(client.get(list).findValues("app")).as(list).contains(app);
            }
            assertThat(nameInXml(path)).isEqualTo(app);
            assertThat(client.status("DELETE", path + "/a")).isEqualTo(200);
            assertThat(client.status("GET", path)).isEqualTo(404);
        }
    }

    @Test
    void aNameWithAControlCharacterIsRejected() {
        assertThat(register("/apps/a%09b", "a\tb")).isEqualTo(400);
    }

    @Test
    void theEscapedNamesOfOtherApisFormValidApplications() {
        api.register(EurekaApiFixture.spec("a_x003A_b/1"));
        api.register(EurekaApiFixture.spec("A_X003a_B/2"));
        api.register(EurekaApiFixture.spec("_x0020_/3"));
        api.register(EurekaApiFixture.spec("c_x0001_/4"));

        assertThat(client.get("/apps").findValues("app")).containsExactly("A:B", "A:B", "C_X0001_", "_X0020_");
        assertThat(client.get("/apps/a:b").findValues("instanceId")).containsExactly("1", "2");
        assertThat(client.get("/apps/A_X003A_B").findValues("instanceId")).containsExactly("1", "2");
    }

    @Test
    void aListInTheMetadataIsJoinedWithCommas() {
        client.register("ORDERS/a", "'metadata': {'tags': ['v2', 'blue'], 'ports': [1, 2], 'none': []}");

        assertThat(api.stored("orders/a").metadata()).isEqualTo(Map.of("tags", "v2,blue", "ports", "1,2", "none", ""));
        assertThat(api.stored("orders/a").tags()).containsExactly("blue", "v2");
    }

    private int register(String path, String app) {
        return client.send("POST", path, "{\"instance\":" + EurekaTestClient.instance(app + "/a", "") + '}')
                .status();
    }

    private String nameInXml(String path) throws Exception {
        byte[] xml = client.with("accept", "application/xml").get(path).body().getBytes(UTF_8);
        return DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(new ByteArrayInputStream(xml))
                .getElementsByTagName("name")
                .item(0)
                .getTextContent();
    }
}
