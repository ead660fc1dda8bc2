package io.serviceregistry.node.protocol.ui;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.file.HttpFile;
import io.serviceregistry.node.config.section.OidcConfig;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A static file of the web UI.
 *
 * @param path the path below {@code /ui/}, both in the URL and on the class path
 */
record UiFile(String path, MediaType type, byte[] content) {
    private static final int TAG_BYTES = 16;

    /** Reads a file of the web UI from the class path. */
    static UiFile read(String path) {
        try (InputStream file = UiFile.class.getResourceAsStream("/ui/" + path)) {
            if (file == null) {
                throw new IllegalStateException("/ui/" + path + " (expected: a resource of this jar)");
            }
            return new UiFile(path, type(path), file.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the module with the settings that the web UI needs before the user has signed in. */
    static UiFile settings(Optional<OidcConfig> oidc) {
        String module = "export const OIDC = " + oidc.map(UiFile::json).orElse("null") + ";\n";
        return new UiFile("settings.js", MediaType.TEXT_JAVASCRIPT_UTF_8, module.getBytes(UTF_8));
    }

    private static String json(OidcConfig oidc) {
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("issuer", oidc.issuer())
                .put("audience", oidc.audience())
                .put("clientId", oidc.clientId())
                .put("scope", String.join(" ", oidc.scopes()));
        oidc.parameters().forEach(json.putArray("parameters")::add);
        return json.toString();
    }

    private static MediaType type(String path) {
        return switch (path.substring(path.lastIndexOf('.') + 1)) {
            case "html" -> MediaType.HTML_UTF_8;
            case "css" -> MediaType.CSS_UTF_8;
            case "js" -> MediaType.TEXT_JAVASCRIPT_UTF_8;
            case "svg" -> MediaType.SVG_UTF_8;
            default -> MediaType.PLAIN_TEXT_UTF_8;
        };
    }

    /**
     * Returns a handler that serves the file with the current Content-Security-Policy. Browsers revalidate it on every use. The ETag is a
     * hash of the content, because files in a jar have the same timestamp in every build.
     */
    HttpService service(Supplier<String> contentSecurityPolicy) {
        HttpService file = HttpFile.builder(HttpData.wrap(content))
                .contentType(type)
                .entityTag((name, attributes) -> tag())
                .lastModified(false)
                .cacheControl("no-cache")
                .setHeader(HttpHeaderNames.X_CONTENT_TYPE_OPTIONS, "nosniff")
                .setHeader(HttpHeaderNames.REFERRER_POLICY, "no-referrer")
                .setHeader("cross-origin-resource-policy", "same-origin")
                .build()
                .asService();
        return (ctx, request) -> {
            ctx.setAdditionalResponseHeader(HttpHeaderNames.CONTENT_SECURITY_POLICY, contentSecurityPolicy.get());
            return file.serve(ctx, request);
        };
    }

    private String tag() {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(content);
            return Base64.getUrlEncoder().withoutPadding().encodeToString(Arrays.copyOf(digest, TAG_BYTES));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e); // every JDK supports SHA-256
        }
    }
}
