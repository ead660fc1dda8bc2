package io.serviceregistry.node.protocol.rest;

import static io.serviceregistry.node.protocol.rest.RestServerFixture.PAYMENTS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.util.JsonFormat;
import io.serviceregistry.proto.v1.Check;
import io.serviceregistry.proto.v1.InstanceKey;
import io.serviceregistry.proto.v1.InstanceSpec;
import io.serviceregistry.proto.v1.LeasePolicy;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.ReportedStatus;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that the REST API accepts all that Protobuf's JSON printers write and its JSON mapping allows. */
class ProtobufJsonTest {
    private RestServerFixture rest;

    @BeforeEach
    void open() throws Exception {
        rest = RestServerFixture.open();
    }

    @AfterEach
    void close() throws Exception {
        rest.close();
    }

    @Test
    void acceptsQuotedBooleans() throws Exception {
        String body = """
            {"instance": {"key": {"instance_id": "i-1"}, "lease": {"no_ttl": "True"}}}""";
        JsonNode granted = rest.ok(rest.send("POST", PAYMENTS + "/instances", body));
        assertThat(granted.get("ttl_millis").asText()).isEqualTo("0");
    }

    @Test
    void acceptsOutputOfEveryProtobufPrinter() throws Exception {
        JsonFormat.Printer plain = JsonFormat.printer();
        JsonFormat.Printer everything = plain.alwaysPrintFieldsWithNoPresence();
        for (JsonFormat.Printer printer : List.of(
                plain,
                everything,
                everything.printingEnumsAsInts(),
                everything.preservingProtoFieldNames().printingEnumsAsInts())) {
            for (ReportedStatus status :
                    List.of(ReportedStatus.REPORTED_STATUS_UNSPECIFIED, ReportedStatus.REPORTED_STATUS_DRAINING)) {
                InstanceSpec instance = InstanceSpec.newBuilder()
                        .setKey(InstanceKey.newBuilder().setInstanceId("i-1"))
                        .setStatus(status)
                        .addChecks(Check.newBuilder().setName("disk").setStatusValue(1))
                        .setLease(LeasePolicy.newBuilder().setTtlMillis(60_000))
                        .build();
                String body = printer.print(
                        RegisterRequest.newBuilder().setInstance(instance).build());
                JsonNode granted = rest.ok(rest.send("POST", PAYMENTS + "/instances", body));
                assertThat(granted.get("ttl_millis").asText()).as(body).isEqualTo("60000");
            }
        }
        assertThat(rest.ok(rest.get(PAYMENTS + "/instances?filter=0&read.consistency=CONSISTENCY_UNSPECIFIED"))
                        .at("/instances"))
                .as("one that is draining, among the healthy")
                .isEmpty();
    }

    @Test
    void acceptsEveryNumberNotation() throws Exception {
        for (String number : List.of("60000", "\"60000\"", "60000.0", "\"6e4\"", "6E+4")) {
            JsonNode granted = rest.ok(rest.send("POST", PAYMENTS + "/instances", """
                    {"instance": {"key": {"instanceId": "i-1"}, "lease": {"ttlMillis": %s}, "zone": null, "tags": null}}
                    """.formatted(number)));
            assertThat(granted.get("ttl_millis").asText()).as(number).isEqualTo("60000");
        }
    }

    @Test
    void aHundredServicesWithLongNamesAreWatchedAtOnce() throws Exception {
        String services = IntStream.range(0, 100)
                .mapToObj(i -> "&services=" + "x".repeat(250) + i)
                .collect(Collectors.joining());
        assertThat(rest.ok(rest.get("/v1/watch:poll?filter=all" + services)).at("/responses/0/synced/services"))
                .hasSize(100);
    }
}
