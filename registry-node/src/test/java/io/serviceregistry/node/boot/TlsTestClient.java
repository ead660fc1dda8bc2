package io.serviceregistry.node.boot;

import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.pkitesting.X509Bundle;
import io.serviceregistry.node.testkit.TestCertificateAuthority;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.security.KeyStore;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** A TLS client for the loopback ports of a node, all of which support HTTP/2. It caches TLS sessions for resumption. */
final class TlsTestClient {
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final int SETTINGS = 4;
    private static final int FRAME_HEADER_BYTES = 9;
    private static final byte[] PREFACE =
            "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0".getBytes(StandardCharsets.US_ASCII);

    private final KeyManager[] keys;
    private final TrustManager[] roots;
    private final SSLContext context = SSLContext.getInstance("TLS");

    TlsTestClient(@Nullable X509Bundle own, TestCertificateAuthority... trusted) throws Exception {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        for (TestCertificateAuthority authority : trusted) {
            store.setCertificateEntry("root-" + store.size(), authority.root().getCertificate());
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        this.roots = trust.getTrustManagers();
        this.keys = own == null ? new KeyManager[0] : own.toKeyManagerFactory().getKeyManagers();
        context.init(keys, roots, null);
    }

    /**
     * Returns true if the server responds to the HTTP/2 preface. In TLS 1.3, a client's handshake completes before the server verifies its
     * certificate, so only a response proves acceptance.
     */
    boolean isAccepted(int port, String version) throws IOException {
        try (SSLSocket socket = dial(port, version)) {
            return completesHandshake(socket);
        }
    }

    SSLSocket dial(int port, String version) throws IOException {
        SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", port);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setProtocols(new String[] {version});
        parameters.setApplicationProtocols(new String[] {"h2"});
        socket.setSSLParameters(parameters);
        return socket;
    }

    Socket dialHttp1(int port) throws IOException {
        return context.getSocketFactory().createSocket("127.0.0.1", port);
    }

    static boolean isPlaintextAccepted(int port) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return completesHandshake(socket);
        }
    }

    ManagedChannel channel(int port) {
        TlsChannelCredentials.Builder credentials =
                TlsChannelCredentials.newBuilder().trustManager(roots);
        return NettyChannelBuilder.forAddress(
                        "127.0.0.1", port, (keys.length == 0 ? credentials : credentials.keyManager(keys)).build())
                .build();
    }

    HttpClient http(HttpClient.Version version) {
        return HttpClient.newBuilder().sslContext(context).version(version).build();
    }

    HttpClient http(String tlsVersion) {
        return HttpClient.newBuilder()
                .sslContext(context)
                .sslParameters(new SSLParameters(null, new String[] {tlsVersion}))
                .build();
    }

    private static boolean completesHandshake(Socket socket) throws IOException {
        socket.setSoTimeout(TIMEOUT_MILLIS);
        try {
            socket.getOutputStream().write(PREFACE);
            byte[] header = socket.getInputStream().readNBytes(FRAME_HEADER_BYTES);
            return header.length == FRAME_HEADER_BYTES && header[3] == SETTINGS;
        } catch (SSLException | SocketException e) {
            return false;
        }
    }
}
