package io.serviceregistry.node.protocol.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Map;
import java.util.Objects;

/** Sends badly escaped query strings, which scripts produce but Java's HTTP client would reject. */
public final class UnescapedQueries {
    /** Raw query values, mapped to their expected decoded text. */
    public static final Map<String, String> VALUES = Map.of(
            "disk+93%", "disk 93%",
            "5%,%2541%a", "5%,%41%a",
            "../logs/..", "../logs/..",
            "%2e%2E%2Fa%5C..", "../a\\..",
            "%1B[32mok%00%0A.", "\033[32mok\0\n.",
            "load=1;5|{#2}?%26%2B", "load=1;5|{#2}?&+",
            "grün+%C3%BC", "grün ü");

    private UnescapedQueries() {}

    /** Sends a raw PUT request and returns the status line of the response. */
    public static String put(int port, String target) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write(("PUT " + target + " HTTP/1.1\r\nHost: localhost\r\n\r\n").getBytes(UTF_8));
            return Objects.toString(
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)).readLine());
        }
    }
}
