package io.serviceregistry.node.protocol.xds;

import com.google.protobuf.ByteString;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.testkit.ParserFuzzer;
import org.junit.jupiter.api.Test;

/** Fuzzes xDS requests. Each must be parsed, or rejected as an invalid field. */
class XdsRequestFuzzTest {
    @Test
    void aCorruptRequestIsParsedOrRejected() {
        ByteString valid = EnvoySchema.request("""
                {"type_url": "%s", "resource_names": ["orders", "pay~ns=prod~endpoint=admin~near=2"], "response_nonce": "1",
                 "error_detail": {"code": 3, "message": "no"},
                 "node": {"id": "a", "locality": {"zone": "b"}, "metadata": {"token": "c", "namespace": "d", "e": {"f": [1]}}}}
                """.formatted(TestXdsClient.EDS));

        ParserFuzzer.bytes(XdsRequestFuzzTest.class, valid.toByteArray(), FieldValidationException.class, bytes -> {
            XdsMessageReader request = new XdsMessageReader(ByteString.copyFrom(bytes));
            XdsMessageReader node = request.message(XdsField.REQUEST_NODE);
            XdsClientInfo client = XdsClientInfo.parse(node, "127.0.0.1");
            XdsClientInfo.token(node);
            new XdsRequestParser()
                    .parse(request)
                    .names()
                    .forEach(name -> XdsResourceName.parse(name, client.namespace()));
        });
    }
}
