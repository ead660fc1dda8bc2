package io.serviceregistry.node.net.listener;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.serviceregistry.node.config.value.ProxyProtocolSources;
import io.serviceregistry.node.net.limits.ConnectionQuota;
import io.serviceregistry.node.net.limits.PortLimitKind;
import io.serviceregistry.node.net.limits.PortLimits;
import io.serviceregistry.node.net.limits.PortQuotas;
import io.serviceregistry.node.time.SystemClock;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProxyHeaderTest {
    private static final String BALANCER = "10.0.0.5";
    private static final String REQUEST = "GET / HTTP/1.1\r\n\r\n";
    /** From 192.0.2.1 to 192.0.2.100, with the ports. */
    private static final String IPV4 = "c0000201" + "c0000264" + "9c4001bb";

    private final ConnectionQuota quota = PortQuotas.of(PortLimits.FOR_NODES, PortLimits.FOR_NODES, new SystemClock())
            .clients();

    static Stream<Arguments> validHeaders() {
        String ipv6 = "20010db8" + "0".repeat(23) + "1";
        return Stream.of(
                Arguments.of("192.0.2.1", "PROXY TCP4 192.0.2.1 192.0.2.100 40000 443\r\n"),
                Arguments.of("2001:db8:0:0:0:0:0:1", "PROXY TCP6 2001:db8::1 2001:db8::2 40000 443\r\n"),
                Arguments.of("192.0.2.1", "PROXY TCP6 ::ffff:192.0.2.1 ::ffff:192.0.2.100 40000 443\r\n"),
                Arguments.of(BALANCER, "PROXY TCP4 127.0.0.1 127.0.0.1 40000 443\r\n"),
                Arguments.of("192.0.2.0", "PROXY TCP4 192.0.2.0 0.0.0.0 0 0\r\n"),
                Arguments.of(BALANCER, "PROXY UNKNOWN\r\n"),
                Arguments.of("192.0.2.1", version2("2111", IPV4)),
                Arguments.of("192.0.2.1", version2("2111", IPV4 + "03000400000000" + "ea0003010203" + "0400020000")),
                Arguments.of("2001:db8:0:0:0:0:0:1", version2("2121", ipv6 + ipv6 + "9c4001bb")),
                Arguments.of(BALANCER, version2("2000", "")),
                Arguments.of(BALANCER, version2("2011", IPV4)),
                Arguments.of(BALANCER, version2("2100", "")),
                Arguments.of(BALANCER, version2("2131", "00".repeat(216))),
                Arguments.of(BALANCER, ""));
    }

    static Stream<String> invalidHeaders() {
        return Stream.of(
                "PROXY TCP4 example.org 192.0.2.100 40000 443\r\n",
                "PROXY TCP4\r\nPROXY TCP4 192.0.2.1 192.0.2.100 40000 443\r\n",
                "PROXY TCP4 0 0 0 0\r\n",
                "PROXY " + "x".repeat(200),
                version2("2111", "c000"),
                version2("3111", IPV4),
                version2("2111", IPV4 + "eaffff00"),
                version2("2111", IPV4 + "ea2000" + "00".repeat(0x2000)));
    }

    @ParameterizedTest(name = "{index}: {0}")
    @MethodSource("validHeaders")
    void theServerGetsTheClientsAddressAndBytesHoweverThePacketsAreSplit(String client, String header)
            throws Exception {
        String sent = header + REQUEST;
        for (int packetBytes = 1; packetBytes <= sent.length(); packetBytes++) {
            EmbeddedChannel connection = accept(BALANCER);
            for (int i = 0; i < sent.length(); i += packetBytes) {
                send(connection, sent.substring(i, Math.min(sent.length(), i + packetBytes)));
            }

            assertThat(received(connection)).isEqualTo(REQUEST);
            assertThat(ConnectionAcceptor.slotOf(connection).address().getHostAddress())
                    .isEqualTo(client);
            connection.finishAndReleaseAll();
        }
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("invalidHeaders")
    void anInvalidHeaderClosesTheConnection(String header) throws Exception {
        EmbeddedChannel connection = accept(BALANCER);
        send(connection, header + REQUEST);

        assertRejected(connection, BALANCER, PortLimitKind.PROXY_HEADER);
    }

    @Test
    void aBinaryHeaderFromAnotherAddressClosesTheConnection() throws Exception {
        EmbeddedChannel connection = accept("10.0.0.6");
        send(connection, version2("2111", IPV4) + REQUEST);

        assertRejected(connection, "10.0.0.6", PortLimitKind.PROXY_HEADER);
    }

    @Test
    void aHeaderIsRejectedAsSuchIfNoAddressIsListed() throws Exception {
        EmbeddedChannel connection = accept(BALANCER, ProxyProtocolSources.NONE);
        send(connection, version2("2111", IPV4) + REQUEST);

        assertRejected(connection, BALANCER, PortLimitKind.PROXY_HEADER);
    }

    @Test
    void theBytesOfAnotherAddressAreNeverHeldBack() throws Exception {
        EmbeddedChannel connection = accept("10.0.0.6");
        send(connection, "PRO");

        assertThat(received(connection)).isEqualTo("PRO");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "PRO", "PROXY TCP4 192.0.2.1"})
    void anIncompleteHeaderEndsAtTheHandshakeTimeout(String start) throws Exception {
        EmbeddedChannel connection = accept(BALANCER);
        send(connection, start);
        connection.advanceTimeBy(quota.limits().handshakeTime().toNanos(), TimeUnit.NANOSECONDS);
        connection.runPendingTasks();
        connection.runPendingTasks();

        assertRejected(connection, BALANCER, PortLimitKind.HANDSHAKE_TIME);
    }

    private void assertRejected(EmbeddedChannel connection, String address, PortLimitKind limit) {
        assertThat(connection.isOpen()).isFalse();
        assertThat(received(connection)).isEmpty();
        assertThat(ConnectionAcceptor.slotOf(connection).address().getHostAddress())
                .isEqualTo(address);
        assertThat(quota.rejections().count(limit)).isEqualTo(1);
    }

    private EmbeddedChannel accept(String from) throws Exception {
        return accept(from, ProxyProtocolSources.parse(List.of(BALANCER)));
    }

    private EmbeddedChannel accept(String from, ProxyProtocolSources sources) throws Exception {
        EmbeddedChannel connection = new EmbeddedChannel(false, false) {
            @Override
            public SocketAddress remoteAddress() {
                return new InetSocketAddress(from, 1);
            }
        };
        new EmbeddedChannel(new ConnectionAcceptor(quota, sources)).writeInbound(connection);
        connection.register();
        return connection;
    }

    private static String version2(String commandAndFamily, String content) {
        String hex = "0d0a0d0a000d0a515549540a" + commandAndFamily + "%04x".formatted(content.length() / 2) + content;
        return new String(HexFormat.of().parseHex(hex), ISO_8859_1);
    }

    private static void send(EmbeddedChannel connection, String packet) {
        connection.writeInbound(Unpooled.copiedBuffer(packet, ISO_8859_1));
    }

    private static String received(EmbeddedChannel connection) {
        StringBuilder text = new StringBuilder();
        for (ByteBuf bytes = connection.readInbound(); bytes != null; bytes = connection.readInbound()) {
            text.append(bytes.toString(ISO_8859_1));
            bytes.release();
        }
        return text.toString();
    }
}
