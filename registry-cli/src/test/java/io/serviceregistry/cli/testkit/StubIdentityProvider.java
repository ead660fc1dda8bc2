package io.serviceregistry.cli.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * An OpenID Connect provider whose user confirms every sign-in at once. It rotates refresh tokens, and accepts each only once. The lane
 * {@code sign-on} runs the same commands against Keycloak and Dex.
 */
public final class StubIdentityProvider implements AutoCloseable {
    /** A response with a body of any text. That of a 303 is also its location. */
    public record Reply(int status, String body) {
        public static Reply error(String code) {
            return new Reply(400, "{\"error\": \"" + code + "\"}");
        }
    }

    private final ECKey key = new ECKeyGenerator(Curve.P_256).keyID("k").generate();
    private final HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    private final Map<String, Queue<Reply>> scripted = new ConcurrentHashMap<>();
    private final Map<String, List<Map<String, String>>> requests = new ConcurrentHashMap<>();
    private final Set<String> refreshTokens = ConcurrentHashMap.newKeySet();
    private volatile Map<String, Object> accessClaims = Map.of();
    private volatile Map<String, Object> idClaims = Map.of();
    private volatile int lifetimeSeconds;
    private volatile boolean renewable;

    public StubIdentityProvider() throws IOException, JOSEException {
        reset();
        server.createContext("/", this::handle);
        server.start();
    }

    public String issuer() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** Restores the defaults: ana of the group platform gets an access token for the audience registry, for ten minutes. */
    public void reset() {
        scripted.clear();
        requests.clear();
        endSessions();
        issue(Map.of("aud", List.of("account", "registry"), "groups", List.of("platform")), Map.of("aud", "cli"));
        lifetimeSeconds = 600;
        renewable = true;
    }

    /** Sets the claims of both tokens. A token without claims is opaque. */
    public void issue(Map<String, Object> accessToken, Map<String, Object> idToken) {
        accessClaims = accessToken;
        idClaims = idToken;
    }

    public void lifetimeSeconds(int seconds) {
        lifetimeSeconds = seconds;
    }

    public void issueNoRefreshTokens() {
        renewable = false;
    }

    public void endSessions() {
        refreshTokens.clear();
    }

    public int sessions() {
        return refreshTokens.size();
    }

    /** Replaces the next responses for a path. */
    public void reply(String path, Reply... replies) {
        scripted.computeIfAbsent(path, any -> new ConcurrentLinkedQueue<>()).addAll(List.of(replies));
    }

    /** Returns the forms that a path has received. */
    public List<Map<String, String>> requests(String path) {
        return requests.computeIfAbsent(path, any -> new CopyOnWriteArrayList<>());
    }

    public long refreshes() {
        return requests("/token").stream()
                .filter(form -> form.containsKey("refresh_token"))
                .count();
    }

    @Override
    public void close() {
        server.stop(0);
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath();
            Map<String, String> form = new HashMap<>();
            String fields = Objects.requireNonNullElse(
                    exchange.getRequestURI().getRawQuery(),
                    new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            for (String field : fields.split("&", -1)) {
                String[] parts = field.split("=", 2);
                form.put(parts[0], URLDecoder.decode(parts[parts.length - 1], UTF_8));
            }
            requests(path).add(form);
            Reply reply =
                    scripted.getOrDefault(path, new ConcurrentLinkedQueue<>()).poll();
            reply = reply == null ? respond(path, form) : reply;
            if (reply.status() == 303) {
                exchange.getResponseHeaders().set("Location", reply.body());
            }
            exchange.sendResponseHeaders(reply.status(), 0);
            exchange.getResponseBody().write(reply.body().getBytes(UTF_8));
        } catch (JOSEException e) {
            throw new IOException(e);
        }
    }

    private Reply respond(String path, Map<String, String> form) throws IOException, JOSEException {
        return switch (path) {
            case "/.well-known/openid-configuration" ->
                json(Map.of(
                        "issuer", issuer(),
                        "device_authorization_endpoint", issuer() + "/device",
                        "authorization_endpoint", issuer() + "/authorize?tenant=t",
                        "token_endpoint", issuer() + "/token",
                        "revocation_endpoint", issuer() + "/revoke"));
            case "/keys" -> new Reply(200, new JWKSet(key).toString());
            case "/authorize" ->
                new Reply(303, form.get("redirect_uri") + "?code=secret-code&state=" + form.get("state"));
            case "/device" ->
                json(Map.of(
                        "device_code",
                        "secret-code",
                        "user_code",
                        "WXYZ-1234",
                        "verification_uri",
                        issuer() + "/activate",
                        "expires_in",
                        60));
            case "/revoke" -> new Reply(refreshTokens.remove(form.get("token")) ? 200 : 400, "");
            case "/token" ->
                "secret-code".equals(form.getOrDefault("code", form.get("device_code")))
                                || refreshTokens.remove(form.get("refresh_token"))
                        ? tokens()
                        : Reply.error("invalid_grant");
            default -> new Reply(404, "");
        };
    }

    private Reply tokens() throws IOException, JOSEException {
        Map<String, Object> response =
                new HashMap<>(Map.of("access_token", jwt(accessClaims), "id_token", jwt(idClaims)));
        if (renewable) {
            String refreshToken = UUID.randomUUID().toString();
            refreshTokens.add(refreshToken);
            response.put("refresh_token", refreshToken);
        }
        return json(response);
    }

    private String jwt(Map<String, Object> given) throws JOSEException {
        if (given.isEmpty()) {
            return "opaque";
        }
        long now = Instant.now().getEpochSecond();
        Map<String, Object> claims = new HashMap<>(Map.of(
                "iss", issuer(), "sub", "1", "preferred_username", "ana", "iat", now, "exp", now + lifetimeSeconds));
        claims.putAll(given);
        JWSObject jwt = new JWSObject(
                new JWSHeader.Builder(JWSAlgorithm.ES256).keyID("k").build(), new Payload(claims));
        jwt.sign(new ECDSASigner(key));
        return jwt.serialize();
    }

    private static Reply json(Map<String, Object> body) throws IOException {
        return new Reply(200, new ObjectMapper().writeValueAsString(body));
    }
}
